package dev.starling.internal.libp2p.datagram;

/** One holder's part of a memory limit that many queues and flows share. */
@FunctionalInterface
public interface MemoryShare {
    MemoryShare UNLIMITED = bytes -> true;

    /** Sets the size, and returns false without a change if the limit cannot cover it. Shrinking always succeeds. */
    boolean resize(int bytes);
}
