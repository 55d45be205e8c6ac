package dev.starling.internal.host.spi;

import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.OpenedStream;
import java.nio.ByteBuffer;

/** The parts of a protocol's stream that Starling's own protocols use. Use it only on the connection's event loop. */
public interface InternalOpenedStream extends OpenedStream {
    /**
     * Returns the internal view of a stream.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalOpenedStream of(OpenedStream stream) {
        return Internals.cast(stream, InternalOpenedStream.class);
    }

    /** Returns the multiplexer's number for the stream. */
    long number();

    /** Returns the number of bytes that {@link #writeInPlace} accepts now. */
    int credit();

    /** Sets a listener for new credit, which must not write. */
    void onCredit(Runnable listener);

    /**
     * Passes bytes directly to the multiplexer, which may overwrite the whole buffer up to its limit. Call this in a task of its
     * own, so that the buffer is free again afterwards.
     */
    void writeInPlace(ByteBuffer data);
}
