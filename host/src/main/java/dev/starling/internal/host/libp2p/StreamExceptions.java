package dev.starling.internal.host.libp2p;

import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.libp2p.swarm.ConnectionOutput.WasReset;
import dev.starling.internal.libp2p.yamux.ErrorCodes;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.Stream;
import java.time.Duration;
import java.util.List;

/** Creates the exceptions for failed stream operations. */
public final class StreamExceptions {
    static final String NO_MEMORY =
            "was reset by the local peer, whose memory limit for unread data is reached; use fewer streams at once, or read them faster";

    private StreamExceptions() {}

    public static PeerException evicted(String protocol) {
        return new PeerException(PeerException.Code.BUSY, "the stream for " + protocol + " " + NO_MEMORY);
    }

    public static PeerException closedForReading(String protocol, boolean peerIsClosing) {
        return new PeerException(
                PeerException.Code.CLOSED,
                peerIsClosing
                        ? "the local peer is being closed"
                        : "the stream for " + protocol + " was closed for reading");
    }

    public static PeerException closedForWriting(String protocol) {
        return new PeerException(
                PeerException.Code.CLOSED,
                "the stream for " + protocol + " was closed for writing, so nothing more can be written to it");
    }

    public static PeerException notOpened(List<String> protocols, Duration timeout) {
        return new PeerException(
                Code.TIMEOUT,
                "no stream for " + protocols + " within " + Timeouts.text(timeout)
                        + ": the connection has reached its stream limit, or the other side does not respond");
    }

    public static PeerException connectionLost(String code, String reason) {
        return new PeerException(PeerException.Code.CLOSED, "the connection is closed (" + code + "): " + reason);
    }

    /**
     * Returns the exception for a reset stream.
     *
     * @param code the code of {@link WasReset}
     */
    static PeerException reset(HostedStream stream, String code) {
        if (CloseCode.REFUSED.is(code)) {
            return new PeerException(
                    Code.PROTOCOL, stream.connection().remote() + " does not support " + stream.protocol());
        }
        return new PeerException(
                Code.RESET,
                "the stream for " + stream.protocol() + " " + describe(code) + relayLimitHint(stream.connection()));
    }

    /** Returns the end of a message about a reset. A peer whose write exceeds the relay's limit can signal that only by a reset. */
    public static String relayLimitHint(Connection connection) {
        return InternalConnection.of(connection)
                .limitedQuota()
                .map(quota -> "; " + quota.text() + ", which may be the reason")
                .orElse("");
    }

    private static String describe(String code) {
        if (code.startsWith(WasReset.WITH_CODE)) {
            long number = Long.parseLong(code.substring(WasReset.WITH_CODE.length()));
            return "was reset by the other side with " + ErrorCodes.ofStream(number);
        }
        if (CloseCode.RESET.is(code)) {
            return "was reset by the other side";
        }
        return code.equals(WasReset.NOT_TAKEN)
                ? "was reset because the other side stopped reading"
                : "has ended (" + code + ")";
    }

    /**
     * Removes the numeric error code for counters and events, so that a remote peer cannot create unlimited counter
     * names.
     */
    static String withoutNumber(String code) {
        return code.startsWith(WasReset.WITH_CODE) ? CloseCode.RESET.code : code;
    }

    public static PeerException timedOut(Stream stream, String what, Duration timeout) {
        return new PeerException(
                Code.TIMEOUT, what + " on the stream for " + stream.protocol() + " within " + Timeouts.text(timeout));
    }

    /** Returns a copy of the exception with the caller's stack trace. */
    public static PeerException withCallerStack(PeerException cause) {
        return new PeerException(cause.code(), String.valueOf(cause.getMessage()), cause);
    }

    public static PeerException ended(String protocol) {
        return new PeerException(
                Code.CLOSED,
                "the stream for " + protocol + " has ended, so it can no longer be used; open a new stream");
    }

    public static PeerException resetLocally(String protocol) {
        return new PeerException(
                Code.RESET, "the stream for " + protocol + " was reset locally, so it can no longer be used");
    }
}
