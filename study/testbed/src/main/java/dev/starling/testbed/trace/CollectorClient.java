package dev.starling.testbed.trace;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/**
 * Posts batches to a collector. It retries failed or broken connections and the statuses that OTLP defines as retryable (429,
 * 502, 503, 504), honouring Retry-After and otherwise using exponential backoff.
 */
final class CollectorClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Set<Integer> RETRYABLE = Set.of(429, 502, 503, 504);
    private static final int TRIES = 5;
    private static final int RESPONSE_BYTES_MAX = 4 << 20;
    private static final long FIRST_MS = 500;
    private static final long LONGEST_MS = 60_000;

    private final URI target;
    /** The target for messages. It lacks the user information and the query, which may hold secrets. */
    private final String name;

    private final String contentType;
    private final Map<String, List<String>> headers;
    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(TIMEOUT).build();

    private boolean ending;

    CollectorClient(URI target, String contentType, Map<String, List<String>> headers) {
        this.target = target;
        name = target.toString().replaceFirst("[?#].*$", "").replaceFirst("//[^/]*@", "//");
        this.contentType = contentType;
        this.headers = headers;
    }

    /** Appends a path to a server's base URL, unless the URL already ends with it. */
    static URI withPath(URI server, String path) {
        String base = server.toString().replaceFirst("[?#].*$", "").replaceFirst("/+$", "");
        String query = server.getRawQuery() == null ? "" : "?" + server.getRawQuery();
        return URI.create((base.endsWith(path) ? base : base + path) + query);
    }

    /**
     * Posts a body and waits for the response.
     *
     * @return the response body
     * @throws IOException with the server's last status, or the reason why it did not respond
     */
    byte[] send(byte[] body) throws IOException, InterruptedException {
        HttpRequest request = request(body);
        long waitMs = FIRST_MS;
        for (int tries = 1; ; tries++) {
            long askedMs = 0;
            boolean retryable = true;
            String why;
            try {
                HttpResponse<byte[]> answer = client.send(
                        request,
                        HttpResponse.BodyHandlers.limiting(
                                HttpResponse.BodyHandlers.ofByteArray(), RESPONSE_BYTES_MAX));
                boolean accepted = answer.statusCode() < 300;
                if (accepted && !isWebPage(answer)) {
                    return answer.body();
                }
                why = name + " answered "
                        + (accepted ? "with a web page, so it is not a collector" : answer.statusCode());
                retryable = RETRYABLE.contains(answer.statusCode());
                askedMs = answer.headers()
                        .firstValue("Retry-After")
                        .map(value -> retryAfterMs(value, Instant.now()))
                        .orElse(0L);
            } catch (ConnectException e) {
                why = "cannot connect to " + name;
            } catch (HttpTimeoutException e) {
                why = name + " did not answer within " + TIMEOUT.toSeconds() + " s";
            } catch (SSLHandshakeException e) {
                why = "the TLS handshake with " + name + " failed: " + e.getMessage();
                retryable = Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                        .noneMatch(CertificateException.class::isInstance);
            } catch (IOException e) {
                why = "the connection to " + name + " ended without a valid response";
                // The collector may have closed an idle connection. A retry without a delay also happens during
                // shutdown.
                if (tries == 1) {
                    continue;
                }
            }
            if (!retryable || tries == TRIES || askedMs > LONGEST_MS || !awaitNext(waitMs, askedMs)) {
                throw new IOException(why);
            }
            waitMs *= 2;
        }
    }

    /** Parses a number of seconds or a date (RFC 9110 §10.2.3). An invalid value asks for no delay. */
    static long retryAfterMs(String value, Instant now) {
        if (value.matches("\\d{1,12}")) {
            return 1000 * Long.parseLong(value);
        }
        try {
            return Math.max(
                    0,
                    Duration.between(now, DateTimeFormatter.RFC_1123_DATE_TIME.parse(value, Instant::from))
                            .toMillis());
        } catch (DateTimeParseException invalid) {
            return 0;
        }
    }

    /** A login portal or a web server may respond to any request with 200. */
    private static boolean isWebPage(HttpResponse<byte[]> answer) {
        return answer.body().length > 0
                && (answer.headers()
                                .firstValue("Content-Type")
                                .orElse("")
                                .toLowerCase(Locale.ROOT)
                                .contains("html")
                        || new String(answer.body(), StandardCharsets.ISO_8859_1).startsWith("<"));
    }

    private HttpRequest request(byte[] body) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(target)
                .timeout(TIMEOUT)
                .header("Content-Type", contentType)
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        for (Map.Entry<String, List<String>> header : headers.entrySet()) {
            try {
                header.getValue().forEach(value -> request.header(header.getKey(), value));
            } catch (IllegalArgumentException invalid) {
                // The JDK's message quotes the value, which is often a secret.
                throw new IOException("the header " + header.getKey() + " for " + name
                        + " has a reserved name or a character that HTTP does not allow");
            }
        }
        return request.build();
    }

    /**
     * Waits for the next attempt and returns whether to make it. During shutdown, it waits only if the server sent
     * Retry-After.
     */
    private synchronized boolean awaitNext(long waitMs, long askedMs) throws InterruptedException {
        long untilNs = System.nanoTime() + Math.max(waitMs, askedMs) * 1_000_000;
        for (long leftNs = untilNs - System.nanoTime(); leftNs > 0; leftNs = untilNs - System.nanoTime()) {
            if (ending && askedMs == 0) {
                return false;
            }
            wait(leftNs / 1_000_000 + 1);
        }
        return true;
    }

    /** Signals the shutdown, which cuts the backoff short. */
    synchronized void beginShutdown() {
        ending = true;
        notifyAll();
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
