package dev.starling.internal.http.websocket;

/** An invalid or unsupported WebSocket frame, with its close code (RFC 6455 §7.4.1) and a human-readable reason. */
public final class FrameException extends Exception {
    public static final int PROTOCOL_ERROR = 1002;
    public static final int UNSUPPORTED_DATA = 1003;
    public static final int INVALID_DATA = 1007;
    public static final int TOO_BIG = 1009;

    private static final long serialVersionUID = 1L;

    public final int closeCode;
    public final String reason;

    FrameException(int closeCode, String message) {
        super(message, null, false, false);
        this.reason = message;
        this.closeCode = closeCode;
    }
}
