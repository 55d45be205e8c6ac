package dev.starling.documents;

import dev.starling.core.Bytes;

/**
 * The WebSocket connection to a browser or another {@code y-websocket} client. The web server implements it. Its
 * methods are called from any thread and must not block.
 */
public interface Browser {
    /** Sends a binary message. */
    void send(Bytes message);

    /** Sends a text message. */
    void send(String text);

    /** Closes the connection with a WebSocket close code and a reason. */
    void disconnect(int code, String why);

    /** Reports to the server's operator that a message from this client was rejected. The connection stays open. */
    default void refused(String why) {}
}
