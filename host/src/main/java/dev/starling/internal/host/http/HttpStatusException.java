package dev.starling.internal.host.http;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The cause of a failed fetch whose response had an error status. Trackers explain a refusal in the body. */
public final class HttpStatusException extends IOException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final byte[] body;
    private final @Nullable Duration retryAfter;

    /**
     * Creates an exception with the status code and the beginning of the response body.
     *
     * @param retryAfter the time for which the server wants no further request, or null
     */
    public HttpStatusException(int status, byte[] body, @Nullable Duration retryAfter) {
        super("status " + status);
        this.retryAfter = retryAfter;
        this.status = status;
        this.body = body.clone();
    }

    /** Returns the time after which a failed request may be repeated, if the server has refused it only because it is busy. */
    public static Optional<Duration> retryAfter(Exception failure) {
        return failure.getCause() instanceof HttpStatusException refusal
                ? Optional.ofNullable(refusal.retryAfter)
                : Optional.empty();
    }

    public int status() {
        return status;
    }

    /** Returns the beginning of the response's body, which may be empty. */
    public byte[] body() {
        return body.clone();
    }
}
