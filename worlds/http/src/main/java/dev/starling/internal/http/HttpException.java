package dev.starling.internal.http;

/** An invalid or rejected HTTP message, with the status code for the response and a human-readable reason. */
public final class HttpException extends Exception {
    private static final long serialVersionUID = 1L;

    public final int status;
    public final String reason;

    public HttpException(int status, String message) {
        super(message, null, false, false);
        this.reason = message;
        this.status = status;
    }
}
