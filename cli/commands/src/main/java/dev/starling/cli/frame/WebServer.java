package dev.starling.cli.frame;

import dev.starling.identity.Identity;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A running HTTP or WebSocket server. */
public interface WebServer extends AutoCloseable {
    int port();

    @Override
    void close();

    /**
     * The settings of a room server.
     *
     * @param host the local address to listen on
     * @param port the port, or 0 for any free one
     * @param origins the foreign origins whose pages may connect
     * @param refused receives a message for each refused client
     * @param address maps the bound port to the public URL, {@code http://HOST:PORT}
     * @param ice maps a client's password to the STUN and TURN servers for WebRTC as JSON, or to an empty string if it
     *     is refused
     * @param picture maps a room's URL to its QR code as SVG
     * @param identity determines the certificate for HTTPS
     */
    record Settings(
            String host,
            int port,
            Set<String> origins,
            Consumer<String> refused,
            UnaryOperator<String> address,
            UnaryOperator<String> ice,
            UnaryOperator<String> picture,
            Identity identity) {}
}
