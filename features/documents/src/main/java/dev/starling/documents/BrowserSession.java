package dev.starling.documents;

import dev.starling.core.Bytes;

/**
 * The session of a connected browser. The web server calls these methods for each event of the connection, in order.
 * They may block on the document's lock.
 */
public interface BrowserSession {
    /** Handles a binary message from the browser. */
    void onMessage(Bytes message);

    /** Handles a text message from the browser. */
    void onMessage(String text);

    /** Records that the server disconnects the browser because it reads too slowly. */
    void onSlowReader();

    /** Ends the session after the connection has closed. */
    void onClose();
}
