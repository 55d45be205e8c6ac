package dev.starling.peer.link;

/** A conversation in texts with a server, by WebSocket. Safe to use from any thread. */
public interface TextLink extends AutoCloseable {
    /** Queues a text; they leave in order. Once the conversation is over they go nowhere. */
    void send(String text);

    /** Ends it after what was sent. {@link Handler#closed} is not called any more. Idempotent. */
    @Override
    void close();

    /** Whom the server talks to; one call at a time, on any thread; must not block. */
    interface Handler {
        /** The server is there: texts may be sent. */
        void opened();

        /** A whole message, in however many pieces it came. */
        void received(String text);

        /** It is over, or did not come to be. */
        void closed(String reason);
    }
}
