package dev.starling.documents;

import dev.starling.core.Bytes;

/**
 * The session of a connected browser. The web server calls these methods for each event of the connection, in order.
 * They may block on the document's lock.
 */
public interface Visit {
    /** Handles a binary message from the browser. */
    default void onMessage(Bytes message) {
        said(message);
    }

    /** @deprecated Use {@link #onMessage(Bytes)}. */
    @Deprecated
    void said(Bytes message);

    /** Handles a text message from the browser. */
    default void onMessage(String text) {
        said(text);
    }

    /** @deprecated Use {@link #onMessage(String)}. */
    @Deprecated
    void said(String text);

    /** Records that the server disconnects the browser because it reads too slowly. */
    default void onSlowReader() {
        tooSlow();
    }

    /** @deprecated Use {@link #onSlowReader}. */
    @Deprecated
    void tooSlow();

    /** Ends the session after the connection has closed. */
    default void onClose() {
        left();
    }

    /** @deprecated Use {@link #onClose}. */
    @Deprecated
    void left();
}
