package dev.starling.peer.http;

import java.io.IOException;

/** The cause of a failed fetch whose response had an error status. Trackers explain a refusal in the body. */
public final class HttpStatusException extends IOException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final byte[] body;

    /** Creates an exception with the status code and the beginning of the response body. */
    public HttpStatusException(int status, byte[] body) {
        super("status " + status);
        this.status = status;
        this.body = body.clone();
    }

    public int status() {
        return status;
    }

    /** Returns the beginning of the response's body, which may be empty. */
    public byte[] body() {
        return body.clone();
    }
}
