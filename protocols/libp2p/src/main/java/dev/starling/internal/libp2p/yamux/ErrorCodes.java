package dev.starling.internal.libp2p.yamux;

/**
 * Describes the error codes that go-libp2p sends when it closes a connection or resets a stream (libp2p specs, pull
 * requests 622 and 623; {@code core/network} in go-libp2p). All other codes are application-defined.
 */
public final class ErrorCodes {
    private static final int CONNECTION_FIRST = 0x1000;
    private static final int STREAM_FIRST = 0x1001;

    private static final String[] DESCRIPTIONS = {
        "protocol negotiation failed",
        "resource limit exceeded",
        "rate limited",
        "protocol violation",
        "supplanted by another connection or stream",
        "garbage collected",
        "the remote peer is shutting down",
        "rejected by the remote peer's connection gater",
        "the original code is out of range"
    };

    private ErrorCodes() {}

    /** Returns a human-readable description of a connection error code. */
    public static String ofConnection(long code) {
        return text(code, CONNECTION_FIRST);
    }

    /** Returns a human-readable description of a stream reset code. */
    public static String ofStream(long code) {
        return text(code, STREAM_FIRST);
    }

    private static String text(long code, int first) {
        long at = code - first;
        return at < 0 || at >= DESCRIPTIONS.length
                ? "error code " + code
                : "error code " + code + ": " + DESCRIPTIONS[(int) at];
    }
}
