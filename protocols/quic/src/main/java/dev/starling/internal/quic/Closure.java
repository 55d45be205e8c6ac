package dev.starling.internal.quic;

import dev.starling.internal.libp2p.security.handshake.TlsException;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.WireWriter;
import java.util.Optional;

/**
 * The reason why a connection has ended.
 *
 * @param code the error code of the CONNECTION_CLOSE frame, or 0 if the cause has no such frame
 * @param reason a description. If the remote peer has closed the connection, it is that peer's untrusted text
 * @param tlsCode the failure code of a TLS handshake that this side has aborted, such as {@code wrong-peer}
 */
public record Closure(Cause cause, long code, String reason, Optional<String> tlsCode) {
    public enum Cause {
        LOCAL_APPLICATION,
        LOCAL_ERROR,
        REMOTE_APPLICATION,
        REMOTE_ERROR,
        IDLE_TIMEOUT,
        HANDSHAKE_TIMEOUT,
        STATELESS_RESET,
        NO_COMMON_VERSION
    }

    Closure(Cause cause, long code, String reason) {
        this(cause, code, reason, Optional.empty());
    }

    static Closure of(TransportException error) {
        Optional<String> tlsCode =
                error.getCause() instanceof TlsException tls ? Optional.of(tls.code) : Optional.empty();
        return new Closure(Cause.LOCAL_ERROR, error.code, String.valueOf(error.getMessage()), tlsCode);
    }

    /** Returns whether the server has refused the connection. */
    public boolean isRefusal() {
        return cause == Cause.REMOTE_ERROR && code == TransportError.CONNECTION_REFUSED.code();
    }

    /** Returns whether either side has found that the path does not carry QUIC's minimum size. */
    public boolean isPathTooSmall() {
        return (cause == Cause.LOCAL_ERROR || cause == Cause.REMOTE_ERROR)
                && code == TransportError.NO_VIABLE_PATH.code();
    }

    /** Writes CONNECTION_CLOSE without a reason phrase. An application's code appears only in 1-RTT packets (RFC 9000 §10.2.3). */
    void write(WireWriter out, Space space) {
        boolean application = cause == Cause.LOCAL_APPLICATION;
        if (application && space == Space.APPLICATION) {
            out.u8(FrameType.APPLICATION_CLOSE).varint(code);
        } else {
            out.u8(FrameType.TRANSPORT_CLOSE)
                    .varint(application ? TransportError.APPLICATION_ERROR.code() : code)
                    .varint(0);
        }
        out.varint(0);
    }
}
