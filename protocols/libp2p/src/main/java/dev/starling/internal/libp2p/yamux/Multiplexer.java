package dev.starling.internal.libp2p.yamux;

import dev.starling.core.Machine;

/**
 * A stream multiplexer, which carries many streams over one connection. It is either {@link YamuxMachine} on a plain
 * byte stream or an adapter for a transport's native streams. In addition to its outputs, it reports the delivery
 * progress of written bytes.
 */
public interface Multiplexer extends Machine<MuxInput, MuxOutput> {
    /** The {@link #resetCode} of a stream that we have reset because the remote peer stopped reading it. */
    long NOT_TAKEN = -1;

    /**
     * Returns the error code of the reset that {@link MuxOutput.WasReset} reports: 0 if the remote peer gave no code,
     * or {@link #NOT_TAKEN} if we reset the stream. The value is valid only while that output is being handled.
     */
    long resetCode();

    /**
     * Returns the number of written bytes that were never sent because the remote peer stopped reading or the
     * connection ended. Streams that the application has reset do not count.
     */
    long undeliveredBytes();

    /** Returns the number of written bytes that have not been sent, or whose arrival is not yet confirmed. */
    long unarrivedBytes();

    /** Returns the number of written bytes that have been sent. */
    long takenBytes();

    /** Returns the number of written bytes that are waiting to be sent. */
    long waitingBytes();
}
