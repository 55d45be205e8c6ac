package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Env;
import dev.starling.core.Machine;

/**
 * The protocol stack that carries the streams of one connection: either {@link ConnectionMachine} on a plain byte
 * stream or a transport's own implementation. In addition to its outputs, it reports the delivery progress of the bytes
 * written to streams.
 */
public interface ConnectionStack extends Machine<ConnectionInput, ConnectionOutput> {
    /** Returns the number of written bytes that have not been sent, or whose arrival is not yet confirmed. */
    long unarrivedBytes();

    /** Returns the number of written bytes that are waiting to be sent. */
    long waitingBytes();

    /** Returns the number of written bytes that have been sent. */
    long takenBytes();

    /**
     * Returns the number of written bytes that were lost, or would be if the connection ended now. Streams that the
     * application has reset do not count.
     */
    long undeliveredBytes();

    /** Returns the unused send credit from {@link ConnectionInput.Room}. */
    long roomBytes();

    /**
     * Lets a stream send its FIN before the remote peer has confirmed its protocol, which saves a round trip. Call this only if the remote
     * peer is known to accept that, because js-libp2p resets such a stream.
     */
    default void allowEarlyFin() {}

    /** Returns the number of inbound streams that were reset because too many were open. */
    default long refusedStreams() {
        return 0;
    }

    /** Lets the stack hold small frames back until {@link #uncork}, so that they share one encrypted record. */
    default void cork() {}

    /** Sends the frames that are held back, and holds no more. It must not be called during {@link #handle}. */
    default void uncork(Env<? super ConnectionOutput> env) {}
}
