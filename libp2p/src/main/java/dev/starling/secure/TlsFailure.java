package dev.starling.secure;

/** A fatal TLS error. */
final class TlsFailure extends ChannelFailure {
    private static final long serialVersionUID = 1L;

    /** The alert that is sent to the remote peer. */
    final TlsAlert alert;

    TlsFailure(TlsAlert alert, String code, String reason) {
        super(code, reason);
        this.alert = alert;
    }

    /** Returns the error for a message that does not have the structure that RFC 8446 defines. */
    static TlsFailure malformed(String reason) {
        return new TlsFailure(TlsAlert.DECODE_ERROR, "bad-message", reason);
    }

    /** Returns the error for a message with a forbidden value. */
    static TlsFailure illegal(String reason) {
        return new TlsFailure(TlsAlert.ILLEGAL_PARAMETER, "illegal-parameter", reason);
    }

    /** Returns the error for a message that is not allowed in the current state. */
    static TlsFailure unexpected(String reason) {
        return new TlsFailure(TlsAlert.UNEXPECTED_MESSAGE, "unexpected-message", reason);
    }
}
