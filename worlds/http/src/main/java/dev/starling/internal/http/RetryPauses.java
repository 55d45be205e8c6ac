package dev.starling.internal.http;

import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.Response;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.http.HttpStatusException;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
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
    static Optional<Duration> requestedBy(Response response) {
        int status = response.status();
        if (status != 429 && status != 503) {
            return Optional.empty();
        }
        return seconds(response.head())
                .or(() -> status == 429 ? Optional.of(SECONDS_MIN) : Optional.empty())
                .map(seconds -> Duration.ofSeconds(Math.clamp(seconds, SECONDS_MIN, SECONDS_MAX)));
    }

    /** A date is compared with the response's own date, because the local clock may be wrong. */
    private static Optional<Long> seconds(Head head) {
        String value = head.first("Retry-After");
        if (value.matches("[0-9]+")) {
            return Optional.of(value.length() > 9 ? SECONDS_MAX : Long.parseLong(value));
        }
        Instant now = date(head.first("Date")).orElseGet(Instant::now);
        return date(value).map(end -> Duration.between(now, end).toSeconds());
    }

    /** Parses a date in any of the three formats of RFC 9110 §5.6.7. */
    private static Optional<Instant> date(String text) {
        for (String format : List.of(
                "EEE, d MMM yyyy HH:mm:ss 'GMT'", "EEEE, dd-MMM-yy HH:mm:ss 'GMT'", "EEE MMM ppd HH:mm:ss yyyy")) {
            try {
                return Optional.of(DateTimeFormatter.ofPattern(format, Locale.US)
                        .withZone(ZoneOffset.UTC)
                        .parse(text, Instant::from));
            } catch (DateTimeParseException otherFormat) {
                // The next format may fit.
            }
        }
        return Optional.empty();
    }

    /** Starts the pause that a response asks for, unless a longer one is running. */
    synchronized void note(HttpUrl url, Response response) {
        requestedBy(response)
                .ifPresent(pause -> pauses.merge(
                        url.origin(),
                        new Pause(response.status(), System.nanoTime() + pause.toNanos()),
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
