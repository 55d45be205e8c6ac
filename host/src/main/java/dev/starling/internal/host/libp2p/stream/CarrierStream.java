package dev.starling.internal.host.libp2p.stream;

import dev.starling.peer.protocol.OpenedStream;
import java.nio.ByteBuffer;

/** A protocol's stream that can be written without a buffer. Every {@link OpenedStream} of the host is one. */
public interface CarrierStream extends OpenedStream {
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
