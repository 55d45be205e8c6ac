package dev.starling.internal.host.link;

import java.time.Duration;
import java.util.Optional;

/**
 * A client connection that exchanges text messages with a server, usually over a WebSocket. This type is thread-safe.
 */
public interface TextLink extends AutoCloseable {
    /**
     * Queues a message without blocking. Messages are sent in order, and are discarded once the connection has closed.
     */
    void send(String text);

    /**
     * Closes the connection after the queued messages. {@link Handler#closed} is not called afterwards. This method is
     * idempotent.
     */
    @Override
    void close();

    /**
     * Receives the events of a {@link TextLink}. Its methods are called one at a time on any thread, which may be an
     * event loop, and must not block.
     */
    interface Handler {
        /** Returns the limit for the TCP connection and for each read of the handshake, or empty for the default. */
        default Optional<Duration> connectTimeout() {
            return Optional.empty();
        }

        /** Called when the connection is established and messages can be sent. */
        void opened();

        /** Called with a complete message, reassembled from its fragments. */
        void received(String text);

        /** Called when the connection has ended or could not be established. */
        void closed(String reason);
    }
}
