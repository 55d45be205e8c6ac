package dev.starling.swarm;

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
}
