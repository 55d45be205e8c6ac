package dev.starling.peer.protocol;

import dev.starling.core.IpAddress;
import java.time.Duration;

/**
 * A server for text messages that is independent of the transport. The code that owns the connections passes their
 * events to it, usually on each connection's event loop. An implementation must be thread-safe and must not block.
 */
public interface TextServer {
    /** Called when a client has connected. Returns the receiver for that client's messages. */
    ClientSession accept(ClientConnection client);

    /** Called instead of {@link #accept(ClientConnection)} if the client's address is known. */
    default ClientSession accept(ClientConnection client, IpAddress address) {
        return accept(client);
    }

    /**
     * The server's handle to a client connection. The server may call it from any thread, and its methods must not
     * block.
     */
    interface ClientConnection {
        /** Sends a message to the client. */
        void send(String text);

        /** Closes the connection with a human-readable reason for the client. */
        void disconnect(String reason);
    }

    /**
     * The server's session for one client. The transport calls it on the thread that handles the client's connection,
     * so it must not block.
     */
    interface ClientSession {
        /** Called with a message from the client. */
        void received(String text);

        /** Accounts for a received message, and returns how long the transport must wait before it reads the next one. */
        default Duration throttleDelay(int bytes) {
            return Duration.ZERO;
        }

        /** Called when the connection has ended. */
        void disconnected();
    }
}
