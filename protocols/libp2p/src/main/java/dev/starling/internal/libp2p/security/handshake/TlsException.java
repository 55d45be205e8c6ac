package dev.starling.internal.libp2p.security.handshake;

/** A fatal TLS error. */
public final class TlsException extends SecureChannelException {
    private static final long serialVersionUID = 1L;

    /** The alert that is sent to the remote peer. */
    public final TlsAlert alert;

    public TlsException(TlsAlert alert, String code, String reason) {
        super(code, reason);
        this.alert = alert;
    }

    /** Returns the error for a message that does not have the structure that RFC 8446 defines. */
    public static TlsException malformed(String reason) {
        return new TlsException(TlsAlert.DECODE_ERROR, "bad-message", reason);
    }

    /** Returns the error for a message with a forbidden value. */
    public static TlsException illegal(String reason) {
        return new TlsException(TlsAlert.ILLEGAL_PARAMETER, "illegal-parameter", reason);
    }

    /** Returns the error for a message that is not allowed in the current state. */
    public static TlsException unexpected(String reason) {
        return new TlsException(TlsAlert.UNEXPECTED_MESSAGE, "unexpected-message", reason);
    }
}
