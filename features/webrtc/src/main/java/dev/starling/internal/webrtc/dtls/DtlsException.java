package dev.starling.internal.webrtc.dtls;

/** A fatal handshake error, with the alert that reports it to the remote peer. */
final class DtlsException extends Exception {
    private static final long serialVersionUID = 1;

    static final int UNEXPECTED_MESSAGE = 10;
    static final int HANDSHAKE_FAILURE = 40;
    static final int BAD_CERTIFICATE = 42;
    static final int UNSUPPORTED_CERTIFICATE = 43;
    static final int CERTIFICATE_UNKNOWN = 46;
    static final int ILLEGAL_PARAMETER = 47;
    static final int DECODE_ERROR = 50;
    static final int DECRYPT_ERROR = 51;
    static final int PROTOCOL_VERSION = 70;
    static final int INTERNAL_ERROR = 80;
    static final int NO_RENEGOTIATION = 100;
    static final int UNSUPPORTED_EXTENSION = 110;

    final int alert;
    /** The identifier for counters. */
    final String code;

    DtlsException(int alert, String code, String reason) {
        super(reason, null, false, false);
        this.alert = alert;
        this.code = code;
    }

    static DtlsException malformed(String reason) {
        return new DtlsException(DECODE_ERROR, "dtls-malformed", reason);
    }

    /** Returns the error for a remote peer that needs a feature which this implementation lacks. */
    static DtlsException unsupported(String reason) {
        return new DtlsException(HANDSHAKE_FAILURE, "dtls-unsupported", reason);
    }

    /** Returns the error for a remote peer that has selected something which was not offered, or has sent a forbidden value. */
    static DtlsException illegal(String reason) {
        return new DtlsException(ILLEGAL_PARAMETER, "dtls-unsupported", reason);
    }

    /** Returns the name of an alert (RFC 5246 §7.2), or its number if it is a rare one. */
    static String alertName(int alert) {
        return switch (alert) {
            case UNEXPECTED_MESSAGE -> "unexpected_message";
            case HANDSHAKE_FAILURE -> "handshake_failure";
            case BAD_CERTIFICATE -> "bad_certificate";
            case UNSUPPORTED_CERTIFICATE -> "unsupported_certificate";
            case CERTIFICATE_UNKNOWN -> "certificate_unknown";
            case ILLEGAL_PARAMETER -> "illegal_parameter";
            case DECODE_ERROR -> "decode_error";
            case DECRYPT_ERROR -> "decrypt_error";
            case PROTOCOL_VERSION -> "protocol_version";
            case INTERNAL_ERROR -> "internal_error";
            case UNSUPPORTED_EXTENSION -> "unsupported_extension";
            default -> "number " + alert;
        };
    }
}
