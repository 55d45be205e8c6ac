package dev.starling.transfer;

import dev.starling.peer.PeerException;

/** A byte stream with the other side, whoever carries it. One thread reads while others write. Fails as {@link dev.starling.peer.Stream} does. */
interface Pipe extends AutoCloseable {
    /** The {@link #way} where nobody else carries it. */
    String DIRECTLY = "directly";

    /** Waits for bytes: at least one, or −1 at the end. */
    int read(byte[] into, int offset, int length);

    /** Takes all the bytes; waits while there is no room for them. */
    void write(byte[] from, int offset, int length);

    /** What was written still arrives. */
    @Override
    void close();

    /** At once. */
    void abort();

    /** For people. */
    String way();

    /** Waits for so many bytes. */
    default byte[] readExactly(int length) {
        byte[] bytes = new byte[length];
        readExactly(bytes, 0, length);
        return bytes;
    }

    /** The same, into an array. */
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
        return new PeerException(PeerException.Code.RESET, "the other side has ended before its message did");
    }
}
