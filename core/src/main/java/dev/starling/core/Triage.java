package dev.starling.core;

/**
 * Of a datagram {@link Machine} that tells which datagrams can wait. Where more come than it handles, a world may hand in the others first, and drop these;
 * the kernel would delay and drop all alike, also those by which peers stay connected and slow each other down.
 */
public interface Triage {
    /** Whether this datagram, of which nothing has been checked, can wait. Has to be quick, and to change nothing. */
    boolean canWait(byte[] datagram);
}
