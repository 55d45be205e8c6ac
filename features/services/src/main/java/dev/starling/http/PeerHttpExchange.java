package dev.starling.http;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.host.http.BodyOutput;
import dev.starling.internal.host.http.Exchange;
import dev.starling.internal.host.http.ResponseHead;
import dev.starling.internal.host.http.UrlText;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A request that a {@link PeerHttpHandler} is serving, and its response. The handler calls one of the methods named
 * {@code respond} once. It may go on reading the request's body afterwards.
 *
 * <p>An exchange is valid until its handler returns. It is not thread-safe, except that one thread may read the request's
 * body while another writes the response's. Only reading and responding block.
 */
public final class PeerHttpExchange {
    private static final Pattern SLASHES = Pattern.compile("//+");

    final ProtocolHost host;
    final HttpLimits limits;

    /** The target as an absolute URI, whose authority means nothing. */
    final URI uri;

    private final Stream stream;
    private final Exchange exchange;
    private final ReceivedBody body;
    private final List<Head.Header> responseHeaders = new ArrayList<>();
    private String routePath = "";

    PeerHttpExchange(ProtocolHost host, Stream stream, HttpLimits limits, Exchange exchange) throws HttpException {
        this.host = host;
        this.stream = stream;
        this.limits = limits;
        this.exchange = exchange;
        body = new ReceivedBody(exchange.requestBody(), () -> {});
        byte[] target = exchange.target().getBytes(StandardCharsets.ISO_8859_1);
        uri = UrlText.toUri("http://peer" + new String(target, StandardCharsets.UTF_8));
        if (!Routes.isPlain(uri.getPath())) {
            throw HttpException.malformed("its path has a dot segment or a control character");
        }
    }

    /** Returns the caller's peer id, which the connection's handshake has authenticated. */
    public PeerId caller() {
        return stream.connection().remote();
    }

    /** Returns the connection on which the request arrived. */
    public Connection connection() {
        return stream.connection();
    }

    /** Returns the method, such as {@code GET}. */
    public String method() {
        return exchange.method();
    }

    /**
     * Returns the whole path with its percent-escapes decoded and repeated slashes merged. It has no dot segments and no
     * control characters.
     */
    public String path() {
        // File systems merge slashes too, so //admin would otherwise bypass the route /admin, and /files//etc would be
        // absolute.
        return SLASHES.matcher(uri.getPath()).replaceAll("/");
    }

    /** Returns the part of {@link #path()} after the route's path. It is empty or begins with a slash. */
    public String subpath() {
        return path().substring(routePath.length());
    }

    /** Returns the query without the question mark. Its percent-escapes are not decoded. */
    public Optional<String> query() {
        return Optional.ofNullable(uri.getRawQuery());
    }

    /** Returns the value of a request header, ignoring the case of its name. Repeated headers are joined with commas. */
    public Optional<String> header(String name) {
        return exchange.head().value(name);
    }

    /** Returns all request headers as an unmodifiable map with case-insensitive keys. */
    public Map<String, List<String>> headers() {
        return exchange.head().toMap();
    }

    /**
     * Returns the request's body as it arrives. If the caller waits for {@code 100 Continue}, this method sends it. Reads
     * block, and throw {@link IOException} with a {@link PeerException} as its cause: {@code TOO_LARGE} beyond
     * {@link HttpLimits#bodyBytesMax()}, {@code RESET} if the body is incomplete, {@code PROTOCOL} or {@code TIMEOUT}.
     *
     * @throws PeerException with the codes of {@link Stream} if the interim response cannot be sent
     */
    public InputStream body() {
        try {
            exchange.sendContinue();
        } catch (IOException e) {
            throw StreamWire.failure(e);
        }
        return body;
    }

    /**
     * Adds a header to the response.
     *
     * @return this exchange
     * @throws IllegalArgumentException for the same headers as {@link PeerHttpRequest#header}
     * @throws IllegalStateException if the response has been started
     */
    public PeerHttpExchange responseHeader(String name, String value) {
        exchange.checkNotResponded();
        responseHeaders.add(Fields.checked(name, value));
        return this;
    }

    /**
     * Responds like {@link #respond(int, byte[])} with text in UTF-8. The {@code Content-Type} is {@code text/plain} unless
     * it has been set.
     */
    public void respond(int status, String text) throws IOException {
        if (!Fields.contains(responseHeaders, "Content-Type")) {
            responseHeaders.add(ResponseHead.PLAIN_TEXT);
        }
        respond(status, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends a whole response. It blocks and fails like {@link #respondStreaming} and the stream that it returns. */
    public void respond(int status, byte[] bytes) throws IOException {
        respondStreaming(status, bytes.length).write(bytes);
    }

    /**
     * Sends the status and the headers, and returns a stream for the body. The body ends when the handler returns, whether
     * or not it has closed that stream. For a HEAD request, the body is discarded.
     *
     * @param length the exact number of bytes, or −1 if it is unknown, in which case the body is sent in chunks
     * @return an unbuffered stream. Each write is sent at once and blocks while the caller does not read. It throws
     *     {@link IOException} beyond the length, or with a {@link PeerException} as its cause if the caller is gone
     * @throws IllegalArgumentException if the status is not between 200 and 599, if the length is less than −1, or if it
     *     is positive for the status 204 or 304
     * @throws IllegalStateException if the response has been started
     * @throws PeerException with the codes of {@link Stream} if the head cannot be sent
     */
    public OutputStream respondStreaming(int status, long length) {
        try {
            return exchange.begin(status, responseHeaders, length);
        } catch (IOException e) {
            throw StreamWire.failure(e);
        }
    }

    String version() {
        return exchange.line().version();
    }

    /** @param path the matching route's path, without a trailing slash */
    void routedTo(String path) {
        routePath = path;
    }

    String routePath() {
        return routePath;
    }

    Optional<BodyOutput> response() {
        return exchange.response();
    }

    Optional<PeerException> requestFailure() {
        return body.failure();
    }

    /** Sends an error in place of the response that the handler was preparing. */
    void respondWithError(int status, String text) throws IOException {
        responseHeaders.clear();
        respond(status, text);
    }
}
