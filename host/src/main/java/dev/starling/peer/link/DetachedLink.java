package dev.starling.peer.link;

import dev.starling.peer.PeerException;
import java.time.Duration;

/** The bytes of a {@link Link}, read and written by threads that wait for the socket themselves. One reads while another writes. */
public interface DetachedLink {
    /**
     * Waits for bytes.
     *
     * @return how many, at least one; −1 at the end
     * @throws PeerException with TIMEOUT where none comes in time, with RESET where the link is gone
     */
    int read(byte[] into, int offset, int length, Duration atMost);

    /**
     * Waits until the kernel has taken all of them.
     *
     * @throws PeerException with RESET where the link is gone
     */
    void write(byte[] from, int offset, int length);

    /** As {@link Link#finish()}. */
    void finish();
}
