package dev.starling.internal.host.quic;

import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.yamux.ErrorCodes;
import dev.starling.internal.quic.Closure;

/** Translates the end of a QUIC connection into the host's codes and messages. A remote peer's reason phrase is never shown. */
final class Closures {
    static final String FAILED = "failed";

    private Closures() {}

    static String code(Closure closure) {
        return switch (closure.cause()) {
            case LOCAL_APPLICATION -> "aborted";
            case REMOTE_APPLICATION -> CloseCode.RESET.code;
            case LOCAL_ERROR -> closure.tlsCode().orElse(FAILED);
            case REMOTE_ERROR -> closure.isRefusal() ? CloseCode.REFUSED.code : CloseCode.RESET.code;
            case IDLE_TIMEOUT, HANDSHAKE_TIMEOUT -> CloseCode.TIMEOUT.code;
            case STATELESS_RESET -> CloseCode.RESET.code;
            case NO_COMMON_VERSION -> CloseCode.REFUSED.code;
        };
    }

    static String reason(Closure closure) {
        if (closure.cause() == Closure.Cause.REMOTE_APPLICATION) {
            return "the other side has closed the connection"
                    + (closure.code() == 0 ? "" : " with " + ErrorCodes.ofConnection(closure.code()));
        }
        if (closure.isRefusal()) {
            return "the remote peer has refused the connection; it may be closing, or at its limit of handshakes";
        }
        if (closure.isPathTooSmall()) {
            return "the path loses all packets of 1,200 bytes, which QUIC needs, although smaller ones arrive; its MTU is too low";
        }
        return closure.cause() == Closure.Cause.REMOTE_ERROR
                ? "the other side has closed the connection with QUIC error 0x" + Long.toHexString(closure.code())
                : closure.reason();
    }
}
