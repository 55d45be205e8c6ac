package dev.starling.mux;

/**
 * What the numbers mean that go-libp2p gives as the reason when it ends a connection or resets a stream (libp2p specs, pull
 * requests 622 and 623; {@code core/network} of go-libp2p). All others are the application's.
 */
public final class ErrorCodes {
    private static final int CONNECTION_FIRST = 0x1000;
    private static final int STREAM_FIRST = 0x1001;

    private static final String[] WORDS = {
        "no protocol was agreed on",
        "it has no room for more",
        "too much at a time",
        "a broken protocol",
        "another one takes its place",
        "it was hardly used",
        "the other side shuts down",
        "the other side does not want it",
        "a reason without a number"
    };

    private ErrorCodes() {}

    /** The code that a connection ended with, for people. */
    public static String ofConnection(long code) {
        return text(code, CONNECTION_FIRST);
    }

    /** The code that a stream was reset with, for people. */
    public static String ofStream(long code) {
        return text(code, STREAM_FIRST);
    }

    private static String text(long code, int first) {
        long at = code - first;
        return at < 0 || at >= WORDS.length ? "the code " + code : "the code " + code + ": " + WORDS[(int) at];
    }
}
