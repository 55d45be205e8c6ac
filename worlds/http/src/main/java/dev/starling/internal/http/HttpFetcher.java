package dev.starling.internal.http;

import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.Response;
import dev.starling.internal.host.http.HttpStatusException;
import dev.starling.internal.host.link.TimedFetcher.BodyReader;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.peer.PeerException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client: GET with ranges, redirects, keep-alive, gzip and Basic authentication. While a server's Retry-After lasts, requests to
 * it fail without being sent. Thread-safe; every call blocks.
 */
public final class HttpFetcher implements AutoCloseable {
    private static final int REDIRECTS_MAX = 10;
    private static final int REMEMBERED_REDIRECTS_MAX = 256;
    private static final int ERROR_BODY_BYTES_MAX = 16 << 10;

    private final ProxySettings proxies;
    private final ConnectionPool pool = new ConnectionPool();
    private final RetryPauses pauses = new RetryPauses();
    /** Where the last range of a URL came from, so that the next one saves the redirects. */
    private final Map<HttpUrl, HttpUrl> redirects = new ConcurrentHashMap<>();

    private record Exchange(HttpConnection connection, Response response) {}

    /** The media types and the reader of a body that is used while it arrives. */
    private record Streaming(String accept, BodyReader reader) {}

    /** Opens no connection yet. */
    public HttpFetcher(ProxySettings proxies) {
        this.proxies = proxies;
    }

    /** Implements {@link dev.starling.internal.host.link.TimedFetcher#fetch}. */
    public byte[] fetch(WebQuestion question, Duration timeout) {
        TcpConnector connector = connector(question, timeout);
        HttpUrl url = parse(question);
        HttpUrl remembered = redirects.get(url);
        if (remembered != null && question.begin().isPresent()) {
            try {
                return follow(url, remembered, connector, question, null);
            } catch (PeerException expired) {
                // Mirrors hand out signed URLs that expire, so the original URL gets another try.
                redirects.remove(url);
            }
        }
        return follow(url, url, connector, question, null);
    }

    /** Implements {@link dev.starling.internal.host.link.TimedFetcher#stream}. */
    public void stream(WebQuestion question, String accept, Duration timeout, BodyReader reader) {
        HttpUrl url = parse(question);
        follow(url, url, connector(question, timeout), question, new Streaming(accept, reader));
    }

    private TcpConnector connector(WebQuestion question, Duration timeout) {
        // Sockets count their timeouts in an int, where zero means no limit.
        Duration limit = Duration.ofMillis(Math.clamp(TimeUnit.MILLISECONDS.convert(timeout), 1, Integer.MAX_VALUE));
        return new TcpConnector(proxies, question.mayBeAsked(), question.from(), limit);
    }

    private static HttpUrl parse(WebQuestion question) {
        try {
            return requireHttp(HttpUrl.parse(question.address().toString()));
        } catch (IllegalArgumentException e) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, String.valueOf(e.getMessage()));
        }
    }

    private static HttpUrl requireHttp(HttpUrl url) {
        if (!url.scheme().equals("http") && !url.scheme().equals("https")) {
            throw new IllegalArgumentException(url + " is not an http:// or https:// URL");
        }
        return url;
    }

    private byte[] follow(
            HttpUrl original,
            HttpUrl first,
            TcpConnector connector,
            WebQuestion question,
            @Nullable Streaming streaming) {
        HttpUrl url = first;
        try {
            for (int hops = 0; hops <= REDIRECTS_MAX; hops++) {
                Optional<byte[]> continued = continueBody(url, connector, question);
                if (continued.isPresent()) {
                    return continued.get();
                }
                pauses.check(url);
                Exchange exchange = exchange(url, connector, question, streaming);
                pauses.note(url, exchange.response());
                String location = exchange.response().head().first("Location");
                if (exchange.response().status() / 100 != 3 || location.isEmpty()) {
                    byte[] body = body(exchange, url, connector, question, streaming);
                    remember(original, url, question);
                    return body;
                }
                release(exchange.connection(), connector, url, false);
                url = redirectTarget(url, location);
            }
        } catch (IOException e) {
            String reason = e.getMessage() == null ? "the connection was closed" : e.getMessage();
            throw new PeerException(PeerException.Code.UNREACHABLE, "cannot reach " + url.host() + ": " + reason, e);
        }
        throw new PeerException(
                PeerException.Code.PROTOCOL,
                original.host() + " redirects more than " + REDIRECTS_MAX + " times; check the URL");
    }

    private void remember(HttpUrl original, HttpUrl target, WebQuestion question) {
        if (question.begin().isPresent() && !target.equals(original)) {
            if (redirects.size() >= REMEMBERED_REDIRECTS_MAX) {
                redirects.clear();
            }
            redirects.put(original, target);
        }
    }

    private static HttpUrl redirectTarget(HttpUrl url, String location) {
        // A header has one character for each byte, and the server expects the same bytes back.
        String escaped = location.chars()
                .mapToObj(c -> c < 128
                        ? Character.toString(c)
                        : "%" + HexFormat.of().withUpperCase().toHexDigits((byte) c))
                .collect(Collectors.joining());
        try {
            return requireHttp(url.resolve(escaped));
        } catch (IllegalArgumentException e) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, url.host() + " redirects, but " + e.getMessage());
        }
    }

    private Exchange exchange(HttpUrl url, TcpConnector connector, WebQuestion question, @Nullable Streaming streaming)
            throws IOException {
        Optional<HttpConnection> ready = pool.takeReady(url, connector);
        if (ready.isPresent()) {
            try {
                return send(ready.get(), url, question, streaming);
            } catch (SocketTimeoutException e) {
                throw e;
            } catch (IOException closedWhileIdle) {
                // A GET may be repeated on a new connection (RFC 9112 §9.3.1).
            }
        }
        return send(pool.connect(url, connector), url, question, streaming);
    }

    private Exchange send(HttpConnection connection, HttpUrl url, WebQuestion question, @Nullable Streaming streaming)
            throws IOException {
        // A compressor would hold back the first parts of a stream.
        String coding = question.begin().isPresent() || streaming != null ? "identity" : "gzip";
        List<Head.Header> headers = new ArrayList<>(List.of(
                new Head.Header("User-Agent", "Starling"),
                new Head.Header("Accept", streaming == null ? "*/*" : streaming.accept()),
                new Head.Header("Accept-Encoding", coding)));
        question.begin()
                .ifPresent(begin -> headers.add(
                        new Head.Header("Range", "bytes=" + begin + "-" + (begin + question.bytesMax() - 1))));
        try {
            return new Exchange(connection, connection.send(url, headers, /* body= */ null));
        } catch (IOException | RuntimeException e) {
            pool.discard(connection);
            throw e;
        }
    }

    private byte[] body(
            Exchange exchange, HttpUrl url, TcpConnector connector, WebQuestion question, @Nullable Streaming streaming)
            throws IOException {
        HttpConnection connection = exchange.connection();
        Response response = exchange.response();
        int status = response.status();
        boolean rangeIgnored = status == 200 && question.begin().isPresent();
        byte[] body;
        try {
            if (status != 200 && (status != 206 || question.begin().isEmpty())) {
                throw errorStatus(exchange, url, question);
            }
            String range = response.head().first("Content-Range");
            if (status == 206
                    && !range.matches("(?i)bytes[ =]" + question.begin().getAsLong() + "-.*")) {
                throw new PeerException(
                        PeerException.Code.PROTOCOL,
                        url.host()
                                + " answers with another range than was requested, so its data cannot be used; try another server");
            }
            if (streaming == null) {
                body = rangeIgnored
                        ? skipAndRead(connection, url, question)
                        : readAtMost(connection, question.bytesMax());
            } else {
                streaming
                        .reader()
                        .read(limited(
                                isGzip(response) ? new GZIPInputStream(connection) : connection, question.bytesMax()));
                body = new byte[0];
            }
        } catch (IOException | RuntimeException e) {
            pool.discard(connection);
            throw e;
        }
        release(connection, connector, url, rangeIgnored);
        // Some servers label a .gz file as gzip-encoded. A range refers to the file's own bytes.
        return question.begin().isPresent() || streaming != null ? body : decode(body, response, question.bytesMax());
    }

    /** Serves a range from the response to an earlier request, if the server ignored that request's range. */
    private Optional<byte[]> continueBody(HttpUrl url, TcpConnector connector, WebQuestion question) {
        Optional<HttpConnection> connection = question.begin().isPresent()
                ? pool.takeInBody(url, connector, question.begin().getAsLong())
                : Optional.empty();
        if (connection.isEmpty()) {
            return Optional.empty();
        }
        try {
            connection.get().restartDeadline();
            byte[] range = skipAndRead(connection.get(), url, question);
            release(connection.get(), connector, url, true);
            return Optional.of(range);
        } catch (IOException | PeerException closedWhileIdle) {
            pool.discard(connection.get());
            return Optional.empty();
        }
    }

    private static byte[] skipAndRead(HttpConnection connection, HttpUrl url, WebQuestion question) throws IOException {
        long begin = question.begin().getAsLong();
        while (connection.body().position() < begin) {
            if (connection.skip(begin - connection.body().position()) == 0) {
                throw new PeerException(
                        PeerException.Code.PROTOCOL,
                        url.host() + " has a file of only " + connection.body().position()
                                + " bytes, which is shorter than expected; the server has another version of it");
            }
        }
        return connection.readNBytes(question.bytesMax());
    }

    /**
     * Returns a connection to the pool, or closes it.
     *
     * @param keepBody whether a later range may be read from the rest of the body
     */
    private void release(HttpConnection connection, TcpConnector connector, HttpUrl url, boolean keepBody) {
        boolean inBody = keepBody && !connection.body().isComplete();
        if (inBody || connection.finishResponse()) {
            pool.keep(connection, connector, url, inBody);
        } else {
            pool.discard(connection);
        }
    }

    private static PeerException errorStatus(Exchange exchange, HttpUrl url, WebQuestion question) {
        byte[] body;
        try {
            body = question.begin().isPresent()
                    ? new byte[0]
                    : decode(
                            exchange.connection().readNBytes(ERROR_BODY_BYTES_MAX),
                            exchange.response(),
                            ERROR_BODY_BYTES_MAX);
        } catch (IOException | PeerException unreadable) {
            body = new byte[0];
        }
        int status = exchange.response().status();
        Optional<Duration> pause = RetryPauses.requestedBy(exchange.response());
        String advice = switch (status) {
            case 401 ->
                url.credentials().isEmpty() ? ": it needs USER:PASSWORD@ in the URL" : ": it rejects the password";
            case 407 -> ": the proxy needs a valid USER:PASSWORD@ in its URL";
            case 403 -> ": it refuses this HTTP request; check the URL, or use another server";
            case 404, 410 -> ": it has nothing at this URL; check the URL";
            default ->
                status == 429 || status >= 500
                        ? ": the HTTP server is busy or failing; try again later"
                        : ", which is not an HTTP status for success; check the URL";
        };
        return new PeerException(
                PeerException.Code.PROTOCOL,
                url.host() + " answers with status " + status
                        + pause.map(RetryPauses::advice).orElse(advice),
                new HttpStatusException(status, body, pause.orElse(null)));
    }

    private static boolean isGzip(Response response) {
        return response.head().first("Content-Encoding").matches("(?i)(x-)?gzip");
    }

    private static byte[] decode(byte[] body, Response response, int bytesMax) throws IOException {
        if (!isGzip(response)) {
            return body;
        }
        try (InputStream unpacked = new GZIPInputStream(new ByteArrayInputStream(body))) {
            return readAtMost(unpacked, bytesMax);
        } catch (ZipException | EOFException e) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the HTTP server's answer is not valid gzip data, although it says so; try again, or use another server",
                    e);
        }
    }

    private static byte[] readAtMost(InputStream in, int bytesMax) throws IOException {
        byte[] bytes = in.readNBytes(bytesMax);
        if (in.read() >= 0) {
            throw tooLarge(bytesMax);
        }
        return bytes;
    }

    /** Returns a view of a body that fails beyond the limit, and that leaves the connection open when it is closed. */
    private static InputStream limited(InputStream body, int bytesMax) {
        return new InputStream() {
            private long position;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int count = body.read(into, offset, length);
                position += Math.max(0, count);
                if (position > bytesMax) {
                    throw tooLarge(bytesMax);
                }
                return count;
            }
        };
    }

    private static PeerException tooLarge(int bytesMax) {
        return new PeerException(
                PeerException.Code.TOO_LARGE,
                "the answer has more than " + bytesMax
                        + " bytes, which is the limit for this HTTP request; check the URL");
    }

    /** Closes all connections; calls that are waiting for a response fail. */
    @Override
    public void close() {
        pool.close();
    }
}
