package dev.starling.internal.libp2p.swarm;

import dev.starling.internal.libp2p.security.Secured;
import java.nio.ByteBuffer;

/**
 * An output of a connection. The driver must handle it synchronously inside {@code Env.out}, because buffers are
 * borrowed.
 *
 * <p>The outputs for a stream begin with {@link Opened} or {@link Accepted}. Then come {@link Writable}, {@link Data}
 * and {@link Finished} in any order, possibly {@link WasReset}, and finally {@link Gone}. After {@link Closed}, the
 * only output is {@link Refused}.
 */
public sealed interface ConnectionOutput {
    /** Bytes for the remote peer. */
    record Down(ByteBuffer data) implements ConnectionOutput {}

    /**
     * The remote peer is authenticated, and streams can be opened. This output comes at most once.
     *
     * @param muxer the protocol id of the multiplexer
     */
    record Ready(Secured channel, String muxer) implements ConnectionOutput {}

    /** The stream requested with {@code token} is open, with the given protocol. */
    record Opened(long token, long stream, String protocol) implements ConnectionOutput {}

    /**
     * The stream or ping requested with {@code token} was refused.
     *
     * @param code the cause for counters, such as {@code refused} if the remote peer supports none of the protocols
     * @param reason the cause in human-readable form
     */
    record Refused(long token, String code, String reason) implements ConnectionOutput {}

    /** The remote peer has opened a stream for a supported protocol. */
    record Accepted(long stream, String protocol) implements ConnectionOutput {}

    /** Bytes received on a stream. The driver sends {@link ConnectionInput.Consumed} once they have been read. */
    record Data(long stream, ByteBuffer data) implements ConnectionOutput {}

    /** The remote peer has half-closed the stream (FIN). */
    record Finished(long stream) implements ConnectionOutput {}

    /**
     * The stream was reset, or the remote peer rejected its lazily proposed protocol.
     *
     * @param code the cause, such as {@code reset} or {@code refused}; {@link #WITH_CODE} followed by a number if the
     *     remote peer sent an error code
     */
    record WasReset(long stream, String code) implements ConnectionOutput {
        /** The prefix of a code that contains the remote peer's error number. */
        public static final String WITH_CODE = "reset-";

        /** The code of a stream that we have reset because the remote peer stopped reading it. */
        public static final String NOT_TAKEN = "not-taken";
    }

    /** Grants credit for this many additional bytes of {@link ConnectionInput.Write}. */
    record Writable(long stream, int bytes) implements ConnectionOutput {}

    /** The stream's state has been released. */
    record Gone(long stream) implements ConnectionOutput {}

    /** The remote peer has responded to a ping. */
    record Pong(long token, long rttNs) implements ConnectionOutput {}

    /** The remote peer accepts no new streams. */
    record GoneAway() implements ConnectionOutput {}

    /**
     * The connection has ended. The byte stream can be closed once the bytes already passed down have been sent.
     *
     * @param code the cause for counters, in lower case with dashes
     * @param reason the cause in human-readable form
     */
    record Closed(String code, String reason) implements ConnectionOutput {}
}
