package dev.starling.swarm;

import dev.starling.core.Machine;

/**
 * What carries the streams of one connection: {@link ConnectionMachine} over a plain byte stream, or a transport's own. Beside what
 * it puts out it tells how far the bytes are that were written to streams.
 */
public interface ConnectionStack extends Machine<ConnectionInput, ConnectionOutput> {
    /** Bytes that were written to streams and have not left, or of which nobody knows yet whether they have come. */
    long unarrivedBytes();

    /** Bytes that were written to streams and wait to be sent. */
    long waitingBytes();

    /** Bytes that were written to streams and have left. */
    long takenBytes();

    /** Bytes that were written to streams which nobody here has reset, and that will not be sent, or not if it ended now. */
    long undeliveredBytes();

    /** How much of the room given by {@link ConnectionInput.Room} is left. */
    long roomBytes();
}
