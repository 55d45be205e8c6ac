package dev.starling.internal.http;

import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.http.HttpStatusException;
import dev.starling.peer.PeerException;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.Optional;

/** Remembers the servers that have asked this client to wait (RFC 9110 §10.2.3), so that no request reaches them early. Thread-safe. */
final class RetryPauses {
    /** The pause after a 429 without Retry-After, and the shortest one. */
    private static final long SECONDS_MIN = 1;
    /** A mistaken header must not cost a long-running peer its source for days. */
    private static final long SECONDS_MAX = 600;

    private static final int SERVERS_MAX = 256;

    private record Pause(int status, long endNs) {}

    private final Map<String, Pause> pauses = BoundedMap.lru(SERVERS_MAX);

    /**
     * Returns the pause that a response asks for. The statuses 502 and 504 do not count, because IPFS gateways use them for a single block
     * that they cannot find.
     */
    static Optional<Duration> requestedBy(HttpResponse response) {
        int status = response.status().code();
        if (status != 429 && status != 503) {
            return Optional.empty();
        }
        return seconds(response.headers())
                .or(() -> status == 429 ? Optional.of(SECONDS_MIN) : Optional.empty())
                .map(seconds -> Duration.ofSeconds(Math.clamp(seconds, SECONDS_MIN, SECONDS_MAX)));
    }

    /** A date is compared with the response's own date, because the local clock may be wrong. */
    private static Optional<Long> seconds(HttpHeaders headers) {
        String value = headers.get("Retry-After", "").strip();
        if (value.matches("[0-9]+")) {
            return Optional.of(value.length() > 9 ? SECONDS_MAX : Long.parseLong(value));
        }
        Instant now = date(headers.get("Date", "")).orElseGet(Instant::now);
        return date(value).map(end -> Duration.between(now, end).toSeconds());
    }

    private static Optional<Instant> date(String text) {
        return Optional.ofNullable(DateFormatter.parseHttpDate(text)).map(Date::toInstant);
    }

    /** Starts the pause that a response asks for, unless a longer one is running. */
    synchronized void note(HttpUrl url, HttpResponse response) {
        requestedBy(response)
                .ifPresent(pause -> pauses.merge(
                        url.origin(),
                        new Pause(response.status().code(), System.nanoTime() + pause.toNanos()),
                        (running, next) -> running.endNs() - next.endNs() > 0 ? running : next));
    }

    /** Repeats the server's refusal while its pause lasts. */
    synchronized void check(HttpUrl url) {
        Pause pause = pauses.get(url.origin());
        long leftNs = pause == null ? 0 : pause.endNs() - System.nanoTime();
        if (pause != null && leftNs > 0) {
            Duration left = Duration.ofNanos(leftNs);
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    url.host() + " answers with status " + pause.status() + advice(left),
                    new HttpStatusException(pause.status(), new byte[0], left));
        }
    }

    /** Returns the end of the message for a refusal. */
    static String advice(Duration pause) {
        return ": the HTTP server is busy; try again in " + Math.ceilDiv(pause.toMillis(), 1000) + " s";
    }
}
