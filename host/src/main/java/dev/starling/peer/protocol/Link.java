package dev.starling.peer.protocol;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.RelayLimit;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A reliable, ordered, non-blocking byte stream to another host, such as a TCP connection. Use it only on its
 * {@linkplain #loop() event loop}. Its methods never call the handler directly, and they do nothing once the link is
 * closed.
 */
public interface Link {
    /** Returns the event loop to which this link belongs. */
    LinkLoop loop();

    /** Returns the local address without a peer id, such as {@code /ip4/127.0.0.1/tcp/4001/ws}. */
    Multiaddr localAddress();

    /** Returns the observed remote address without a peer id. */
    Multiaddr remoteAddress();

    /**
     * Copies the remaining bytes of {@code data} and advances its position to the limit. The bytes are sent in order
     * after {@link #flush()}. This method never blocks or refuses data, so the caller must limit the bytes that have
     * not yet been reported as {@link LinkHandler#sent}. After {@link #finish()} or {@link #abort()}, the bytes are
     * discarded.
     */
    void write(ByteBuffer data);

    /**
     * Writes like {@link #write}, but may avoid the copy. The caller must not modify the bytes until
     * {@link LinkHandler#sent} has reported all of them or the link is {@link LinkHandler#closed}. Use this for large
     * direct buffers.
     */
    default void writeWithoutCopy(ByteBuffer data) {
        write(data);
    }

    /** Starts sending the bytes written so far. */
    void flush();

    /**
     * Half-closes the link after all written bytes, flushed or not. This side can still receive. A WebSocket sends a
     * Close frame, which other implementations answer immediately, so nothing more is received from them. This method
     * is idempotent.
     */
    void finish();

    /**
     * Closes both directions immediately, and may lose written bytes. {@link LinkHandler#closed} follows. This method
     * is idempotent.
     */
    void abort();

    /**
     * Enables or suspends reading, which applies back-pressure to the remote side. Reading is initially enabled. While
     * it is suspended, {@link LinkHandler#received} and {@link LinkHandler#ended} are not called, but
     * {@link LinkHandler#closed} may be.
     */
    void reading(boolean wanted);

    /**
     * Returns the limits of the circuit relay that carries this link. Only Starling's relay client creates them, so another transport
     * keeps the default, and a decorator returns those of its link.
     */
    default Optional<RelayLimit> relayLimit() {
        return Optional.empty();
    }

    /**
     * Detaches the operating system's socket from the event loop, for bulk transfer with blocking threads. Afterwards the handler receives
     * no more data, and the only usable method of this link is {@link #abort()}, which releases the socket.
     *
     * @param then called once, on the link's event loop, with the detached link; or with empty if this link cannot be
     *     detached now, and is unchanged
     */
    default void detach(Consumer<Optional<DetachedLink>> then) {
        then.accept(Optional.empty());
    }
}
