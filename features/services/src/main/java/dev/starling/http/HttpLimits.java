package dev.starling.http;

import dev.starling.internal.core.http.HeadLimits;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.services.Deadline;
import java.time.Duration;

/** The limits that a client or a server applies to the other side. Instances are immutable and thread-safe. */
public final class HttpLimits {
    /** Heads of up to 16 KiB, bodies of up to 16 MiB, and an idle timeout of 30 seconds. */
    public static final HttpLimits DEFAULT = new HttpLimits(16 << 10, 16L << 20, Duration.ofSeconds(30));

    private final int headBytesMax;
    private final long bodyBytesMax;
    private final Duration idleTimeout;

    private HttpLimits(int headBytesMax, long bodyBytesMax, Duration idleTimeout) {
        if (headBytesMax <= 0) {
            throw new IllegalArgumentException("headBytesMax must be positive, but is " + headBytesMax);
        }
        if (bodyBytesMax < 0) {
            throw new IllegalArgumentException("bodyBytesMax must not be negative, but is " + bodyBytesMax);
        }
        if (!idleTimeout.isPositive()) {
            throw new IllegalArgumentException("idleTimeout must be positive, but is " + idleTimeout);
        }
        this.headBytesMax = headBytesMax;
        this.bodyBytesMax = bodyBytesMax;
        this.idleTimeout = Deadline.shorter(idleTimeout, Deadline.FOREVER);
    }

    /** Returns the maximum size of a received start line with its headers. There can be at most 64 headers. */
    public int headBytesMax() {
        return headBytesMax;
    }

    /**
     * Returns a copy with another {@link #headBytesMax()}.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public HttpLimits headBytesMax(int bytes) {
        return new HttpLimits(bytes, bodyBytesMax, idleTimeout);
    }

    HeadLimits head() {
        return HeadLimits.of(headBytesMax, HeadReader.HEADERS_MAX);
    }

    /** Returns the maximum size of a received body. Bodies are streamed, so the limit reserves no memory. */
    public long bodyBytesMax() {
        return bodyBytesMax;
    }

    /**
     * Returns a copy with another {@link #bodyBytesMax()}. {@link Long#MAX_VALUE} lifts the limit.
     *
     * @throws IllegalArgumentException if the value is negative
     */
    public HttpLimits bodyBytesMax(long bytes) {
        return new HttpLimits(headBytesMax, bytes, idleTimeout);
    }

    /**
     * Returns how long a read or write waits for progress. It is also the time that a client has to open its stream, and
     * the time that a server allows for the whole head of a request.
     */
    public Duration idleTimeout() {
        return idleTimeout;
    }

    /**
     * Returns a copy with another {@link #idleTimeout()}.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public HttpLimits idleTimeout(Duration timeout) {
        return new HttpLimits(headBytesMax, bodyBytesMax, timeout);
    }
}
