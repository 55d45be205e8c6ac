package dev.starling.internal.http;

import dev.starling.internal.core.http.HeadLimits;
import java.time.Duration;

/**
 * The limits of an {@link HttpServer}.
 *
 * @param connectionsPerAddressMax the limit for one client address
 * @param requestTimeout the time for a whole request head, and the idle time between two requests
 * @param lineBytesMax the longest request line
 * @param headBytesMax the longest request line and headers together
 * @param keepAlive whether a connection may carry more than one request
 */
public record ServerLimits(
        int connectionsMax,
        int connectionsPerAddressMax,
        Duration requestTimeout,
        int lineBytesMax,
        int headBytesMax,
        int headersMax,
        boolean keepAlive) {
    /** A browser sends the cookies of a host to all of its ports, so a server gets those of other applications too. */
    private static final int HEADERS_BYTES_MAX = 32 << 10;

    private static final int LINE_BYTES_MAX = 4096;
    private static final int HEADERS_MAX = 100;
    private static final int EMPTY_LINES_MAX = 8;

    /** Returns the limits for a server that other machines can reach. Each connection carries one request. */
    public static ServerLimits forNetwork(int connectionsMax, int connectionsPerAddressMax) {
        return new ServerLimits(
                connectionsMax,
                connectionsPerAddressMax,
                Duration.ofSeconds(10),
                LINE_BYTES_MAX,
                LINE_BYTES_MAX + HEADERS_BYTES_MAX,
                HEADERS_MAX,
                false);
    }

    HeadLimits head() {
        int headersBytesMax = Math.max(8 << 10, headBytesMax - lineBytesMax);
        return new HeadLimits(lineBytesMax, headersBytesMax, headBytesMax, headersMax, EMPTY_LINES_MAX);
    }

    /** Returns a copy that lets a connection carry several requests. */
    public ServerLimits withKeepAlive() {
        return new ServerLimits(
                connectionsMax, connectionsPerAddressMax, requestTimeout, lineBytesMax, headBytesMax, headersMax, true);
    }
}
