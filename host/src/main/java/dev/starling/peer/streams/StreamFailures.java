package dev.starling.peer.streams;

import dev.starling.mux.ErrorCodes;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.protocol.Ration;
import dev.starling.swarm.ConnectionOutput.WasReset;
import java.time.Duration;

/** What is said when a stream does not do what it was asked for. */
final class StreamFailures {
    private StreamFailures() {}

    /** @param code of {@link WasReset} */
    static PeerException reset(HostedStream stream, String code) {
        if (code.equals("refused")) {
            return new PeerException(
                    Code.PROTOCOL, stream.connection().remote() + " does not speak " + stream.protocol());
        }
        // Who is refused a write at a relay's limit has no other way to say so.
        String limit = stream.connection().limit().orElse(null) instanceof Ration ration
                ? "; " + ration.text() + ", which may be the reason"
                : "";
        return new PeerException(Code.RESET, "the stream for " + stream.protocol() + " " + why(code) + limit);
    }

    private static String why(String code) {
        if (code.startsWith(WasReset.WITH_CODE)) {
            long number = Long.parseLong(code.substring(WasReset.WITH_CODE.length()));
            return "was reset by the other side with " + ErrorCodes.ofStream(number);
        }
        return switch (code) {
            case "reset" -> "was reset by the other side";
            case WasReset.NOT_TAKEN -> "was given up: the other side takes nothing of what was written";
            default -> "is over (" + code + ")";
        };
    }

    /** For counters and events: whoever resets streams with all kinds of numbers makes no new codes. */
    static String withoutNumber(String code) {
        return code.startsWith(WasReset.WITH_CODE) ? "reset" : code;
    }

    static PeerException late(HostedStream stream, String what, Duration timeout) {
        return new PeerException(Code.TIMEOUT, what + " on the stream for " + stream.protocol() + " within " + timeout);
    }

    /** With the caller's stack. */
    static PeerException again(PeerException cause) {
        return new PeerException(cause.code(), String.valueOf(cause.getMessage()), cause);
    }
}
