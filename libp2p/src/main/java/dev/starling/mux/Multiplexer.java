package dev.starling.mux;

import dev.starling.core.Machine;

/**
 * Carries many streams over one connection: {@link YamuxMachine} over a plain byte stream, or the streams that a transport has of its
 * own. Beside what it puts out it tells how far the bytes are that were written.
 */
public interface Multiplexer extends Machine<MuxInput, MuxOutput> {
    /** What {@link #resetCode} says of a stream that we have given up, as the other side takes nothing of it. */
    long NOT_TAKEN = -1;

    /** Whether the other side has said that it goes away, with nothing wrong. */
    boolean goneAway();

    /**
     * What the other side gave as the reason of the reset that {@link MuxOutput.WasReset} tells of; 0 where it gave none, {@link
     * #NOT_TAKEN} where the reset is ours. Valid while that output is taken.
     */
    long resetCode();

    /**
     * Bytes that were written and never sent, though the application had not reset their stream: the other side took no
     * more, or the connection ended.
     */
    long undeliveredBytes();

    /** Bytes that were written and have not left, or of which nobody knows yet whether they have come. */
    long unarrivedBytes();

    /** Bytes that were written and have left. */
    long takenBytes();

    /** Bytes that were written and wait to be sent. */
    long waitingBytes();

    /** How many bytes may still go down before more {@link MuxInput.Room} is given. */
    long roomBytes();
}
