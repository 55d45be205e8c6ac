package dev.starling.internal.core.http;

import java.io.IOException;

/** An invalid or rejected HTTP message, with the status code for the response and a human-readable reason. */
public final class HttpException extends IOException {
    private static final long serialVersionUID = 1L;

    public final int status;

    public final String reason;

    public HttpException(int status, String reason) {
        super(reason);
        this.reason = reason;
        this.status = status;
    }

    /** Returns the exception for a message that violates the syntax. */
    public static HttpException malformed(String reason) {
        return new HttpException(400, "the message is malformed: " + reason);
    }

    static HttpException tooLarge(int status, String part, long bytesMax) {
        return new HttpException(status, "the " + part + " exceeds the receiver's limit of " + bytesMax + " bytes");
    }
}
