package dev.starling.documents;

import dev.starling.core.Bytes;

/** The way to a browser, or to any client of {@code y-websocket}. Whoever has the connection implements it; nothing here may wait. */
public interface Browser {
    /** Sends a binary message. */
    void send(Bytes message);

    /** Sends a text. */
    void send(String text);

    /** Ends the connection with a code of WebSocket's. */
    void dismiss(int code, String why);

    /** Something that it has said was not taken, and the connection stays; for whoever runs the door. */
    default void refused(String why) {}
}
