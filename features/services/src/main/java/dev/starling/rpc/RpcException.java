package dev.starling.rpc;

import dev.starling.internal.services.Failures;
import java.util.regex.Pattern;

/**
 * An error response. A handler throws it, and {@link RpcMethod#call} then throws one with the same code and message.
 * Programs should branch on {@link #code()}. Failures of the network are {@link dev.starling.peer.PeerException}s
 * instead. Instances are safe to share between threads.
 */
public final class RpcException extends RuntimeException {
    /** The server does not allow this caller. The handler has not run. */
    public static final String DENIED = "denied";
    /** The server is serving its maximum number of calls. The handler has not run. */
    public static final String BUSY = "busy";
    /** The server is shutting down. The handler has not run, so the call can safely be repeated later or elsewhere. */
    public static final String UNAVAILABLE = "unavailable";
    /** The request exceeds the server's size limit. The handler has not run. */
    public static final String TOO_LARGE = "too-large";
    /** The server could not decode the request. The handler has not run. */
    public static final String BAD_REQUEST = "bad-request";
    /** The handler failed unexpectedly, or its response could not be encoded within the size limit. */
    public static final String INTERNAL = "internal";

    static final int CODE_CHARS_MAX = 64;
    static final int MESSAGE_CODE_POINTS_MAX = 1000;

    private static final long serialVersionUID = 1L;
    private static final Pattern CODE = Pattern.compile("[A-Za-z0-9._-]{1," + CODE_CHARS_MAX + "}");

    private final String code;
    private final boolean remote;

    /**
     * Creates an error for a handler to throw.
     *
     * @param code one of this class's constants or the application's own code, such as {@code not-found}
     * @param message a text for humans; it is cut after 1,000 characters, and control characters become spaces
     * @throws IllegalArgumentException unless the code has 1 to 64 ASCII letters, digits, dots, dashes and underscores
     */
    public RpcException(String code, String message) {
        this(code, message, false);
    }

    RpcException(String code, String message, boolean remote) {
        super(Failures.printable(message, MESSAGE_CODE_POINTS_MAX));
        if (!CODE.matcher(code).matches()) {
            throw new IllegalArgumentException(
                    "the error code \"" + Failures.printable(code, CODE_CHARS_MAX) + "\" is invalid; use 1 to "
                            + CODE_CHARS_MAX + " ASCII letters, digits, dots, dashes and underscores");
        }
        this.code = code;
        this.remote = remote;
    }

    /** Returns the code that identifies the kind of error. */
    public String code() {
        return code;
    }

    /** Returns whether this error was received from a server. */
    boolean isRemote() {
        return remote;
    }

    /** Returns the class name, the code and the message. */
    @Override
    @SuppressWarnings(
            "OverrideThrowableToString") // The message stays as it was sent, and a stack trace needs the code.
    public String toString() {
        return getClass().getName() + ": " + code + ": " + getMessage();
    }
}
