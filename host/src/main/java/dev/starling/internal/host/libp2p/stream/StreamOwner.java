package dev.starling.internal.host.libp2p.stream;

import dev.starling.peer.protocol.HostProtocol;

/** The protocol that owns the streams that outlive their connections. The host calls these methods in this order, on the thread that closes it. */
public interface StreamOwner extends HostProtocol {
    /** Wakes blocked readers and refuses new writes. */
    void interruptReaders();

    /** Ends each stream after its written data, and calls {@code emptied} when the last one has ended. */
    void endStreams(Runnable emptied);

    boolean isEmpty();

    /** Returns whether a stream has undelivered data and a working path. */
    boolean isDelivering();

    long undeliveredBytes();

    /** Ends the remaining streams without waiting. */
    void abandonStreams();
}
