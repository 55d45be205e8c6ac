package dev.starling.internal.libp2p.yamux;

import java.nio.ByteBuffer;

/**
 * An output of a stream multiplexer. The driver must handle it synchronously inside {@code Env.out}, because buffers
 * are borrowed and are reused afterwards.
 *
 * <p>The outputs for a stream begin with {@link Opened} or {@link Accepted}. Then come {@link Writable}, {@link Data}
 * and {@link Finished} in any order, possibly {@link WasReset}, and finally {@link Gone}. After {@link Closed}, the
 * only outputs are refusals.
 */
public sealed interface MuxOutput {
    /** Bytes for the remote peer. They never exceed the credit from {@link MuxInput.Room}. */
    record Down(ByteBuffer data) implements MuxOutput {}

    /**
     * The stream requested with {@code token} is open. It may be used immediately, although the remote peer may still
     * reject it.
     */
    record Opened(long token, long stream) implements MuxOutput {}

    /** The reason why a stream was not opened or a ping was not sent. */
    enum Refusal {
        /** Too many streams are waiting to be opened. */
        TOO_MANY_WAITING,
        /** Too many pings are unanswered. */
        TOO_MANY_PINGS,
        /** All stream ids of this connection have been used. */
        NUMBERS_EXHAUSTED,
        /** One side has begun a GoAway, so no new streams are allowed. */
        GONE_AWAY,
        /** The connection is closed. */
        CLOSED
    }

    /** The request with {@code token} was refused. */
    record Refused(long token, Refusal reason) implements MuxOutput {}

    /** The remote peer has opened a stream. */
    record Accepted(long stream) implements MuxOutput {}

    /** Bytes received on a stream, in order. The driver sends {@link MuxInput.Consumed} once they have been read. */
    record Data(long stream, ByteBuffer data) implements MuxOutput {}

    /** The remote peer has half-closed the stream (FIN). */
    record Finished(long stream) implements MuxOutput {}

    /** The stream was reset by the remote peer or by a protocol rule. Unread bytes should be discarded. */
    record WasReset(long stream) implements MuxOutput {}

    /** Grants credit for this many additional bytes of {@link MuxInput.Write}. */
    record Writable(long stream, int bytes) implements MuxOutput {}

    /**
     * The stream's state has been released, and its slot is free. This output comes once per stream, unless
     * {@link Closed} comes first.
     */
    record Gone(long stream) implements MuxOutput {}

    /** The remote peer has responded to a ping. */
    record Pong(long token, long rttNs) implements MuxOutput {}

    /** The remote peer accepts no new streams. Existing streams continue. */
    record GoneAway() implements MuxOutput {}

    /**
     * The connection and all its streams have ended. The layers below can be closed once the bytes already passed down
     * have been sent.
     *
     * @param end the cause, for counters
     * @param reason the cause in human-readable form
     */
    record Closed(MuxEnd end, String reason) implements MuxOutput {}
}
