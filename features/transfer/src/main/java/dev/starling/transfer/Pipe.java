package dev.starling.transfer;

import dev.starling.peer.PeerException;

/**
 * A byte stream to the other side, over any transport. One thread reads while others write. It fails like a
 * {@link dev.starling.peer.Stream}.
 */
interface Pipe extends AutoCloseable {
    /** The {@link #path} of a connection without a relay. */
    String DIRECTLY = "directly";

    /** Blocks until bytes arrive. Returns their number, or −1 at the end of the stream. */
    int read(byte[] into, int offset, int length);

    /** Writes all bytes, and blocks while the send buffer is full. */
    void write(byte[] from, int offset, int length);

    /** Closes the pipe after the written data has been delivered. */
    @Override
    void close();

    /** Closes the pipe at once. */
    void abort();

    /** Returns a human-readable description of the network path. */
    String path();

    /** Returns whether the path leads through a transit relay of magic-wormhole. */
    default boolean usesTransitRelay() {
        return false;
    }

    /** Blocks until {@code length} bytes have arrived, and returns them. */
    default byte[] readExactly(int length) {
        byte[] bytes = new byte[length];
        readExactly(bytes, 0, length);
        return bytes;
    }

    /** Like {@link #readExactly(int)}, into an array. */
    default void readExactly(byte[] into, int offset, int length) {
        for (int at = 0; at < length; ) {
            int count = read(into, offset + at, length - at);
            if (count < 0) {
                throw endedEarly();
            }
            at += count;
        }
    }

    static PeerException endedEarly() {
        return new PeerException(
                PeerException.Code.RESET,
                "the other side closed the connection in the middle of a message; repeat the transfer");
    }
}
