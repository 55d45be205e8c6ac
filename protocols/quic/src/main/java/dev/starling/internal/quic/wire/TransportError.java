package dev.starling.internal.quic.wire;

/** The transport error codes (RFC 9000 §20.1), in the order of their values. */
public enum TransportError {
    NO_ERROR,
    INTERNAL_ERROR,
    CONNECTION_REFUSED,
    FLOW_CONTROL_ERROR,
    STREAM_LIMIT_ERROR,
    STREAM_STATE_ERROR,
    FINAL_SIZE_ERROR,
    FRAME_ENCODING_ERROR,
    TRANSPORT_PARAMETER_ERROR,
    CONNECTION_ID_LIMIT_ERROR,
    PROTOCOL_VIOLATION,
    INVALID_TOKEN,
    APPLICATION_ERROR,
    CRYPTO_BUFFER_EXCEEDED,
    KEY_UPDATE_ERROR,
    AEAD_LIMIT_REACHED,
    NO_VIABLE_PATH;

    /** The code to which the number of a TLS alert is added. */
    public static final int CRYPTO_ERROR = 0x100;

    public long code() {
        return ordinal();
    }

    public TransportException exception(String reason) {
        return new TransportException(code(), reason, null);
    }
}
