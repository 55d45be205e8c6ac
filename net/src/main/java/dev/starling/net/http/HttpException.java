package dev.starling.net.http;

/** An HTTP message that is not taken: the status to answer a request with, and why, for people. */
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
