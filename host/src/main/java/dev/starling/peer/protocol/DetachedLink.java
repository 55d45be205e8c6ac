package dev.starling.peer.protocol;

import dev.starling.peer.PeerException;
import java.time.Duration;

/**
 * Blocking access to the socket of a {@link Link} that has been detached from its event loop. One thread may read while
 * another writes. Do not call these methods on an event loop.
 */
public interface DetachedLink {
    /**
     * Blocks until data is available and reads up to {@code length} bytes.
     *
     * @return the number of bytes read, at least 1, or −1 at the end of the stream
     * @throws PeerException with {@code TIMEOUT} if no data arrives in time, or {@code RESET} if the link is closed
     */
    int read(byte[] into, int offset, int length, Duration timeout);

    /**
     * Blocks until the kernel has accepted all the bytes.
     *
     * @throws PeerException with {@code RESET} if the link is closed
     */
    void write(byte[] from, int offset, int length);

    /** Half-closes the link like {@link Link#finish()}. */
    void finish();
}
