package dev.starling.http;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.headers.Head;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request that a {@link PeerHttpHandler} is serving, and its response. The handler calls one of the methods named
 * {@code respond} once. It may go on reading the request's body afterwards.
 *
 * <p>An exchange is valid until its handler returns. It is not thread-safe, except that one thread may read the request's
 * body while another writes the response's. Only reading and responding block.
 */
public final class PeerHttpExchange {
    final ProtocolHost host;
    final HttpLimits limits;
    final RequestLine line;

    private final Stream stream;
    private final Head head;
    private final BodyInput body;
    private final List<Head.Header> responseHeaders = new ArrayList<>();
    private String routePath = "";
    private volatile boolean continueExpected;
    private volatile @Nullable BodyOutput response;

    /**
     * Parses a head.
     *
     * @throws PeerException with {@code PROTOCOL}, {@code UNSUPPORTED} or {@code TOO_LARGE}
     */
    PeerHttpExchange(ProtocolHost host, Stream stream, HttpLimits limits, Head head, MessageReader reader) {
        this.host = host;
        this.stream = stream;
        this.limits = limits;
        this.head = head;
        line = RequestLine.parse(head.line());
        body = new BodyInput(reader, Framing.of(head).orElse(Framing.EMPTY), limits.bodyBytesMax(), () -> {});
        continueExpected = !line.isHttp10()
                && head.value("Expect").filter("100-continue"::equalsIgnoreCase).isPresent();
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
        return line.method();
    }

    /**
     * Returns the whole path with its percent-escapes decoded and repeated slashes merged. It has no dot segments and no
     * control characters.
     */
    public String path() {
        return line.path();
    }

    /** Returns the part of {@link #path()} after the route's path. It is empty or begins with a slash. */
    public String subpath() {
        return path().substring(routePath.length());
    }

    /** Returns the query without the question mark. Its percent-escapes are not decoded. */
    public Optional<String> query() {
        return Optional.ofNullable(line.uri().getRawQuery());
    }

    /** Returns the value of a request header, ignoring the case of its name. Repeated headers are joined with commas. */
    public Optional<String> header(String name) {
        return head.value(name);
    }

    /** Returns all request headers as an unmodifiable map with case-insensitive keys. */
    public Map<String, List<String>> headers() {
        return Fields.toMap(head);
    }

    /**
     * Returns the request's body as it arrives. If the caller waits for {@code 100 Continue}, this method sends it. Reads
     * block, and throw {@link IOException} with a {@link PeerException} as its cause: {@code TOO_LARGE} beyond
     * {@link HttpLimits#bodyBytesMax()}, {@code RESET} if the body is incomplete, {@code PROTOCOL} or {@code TIMEOUT}.
     *
     * @throws PeerException with the codes of {@link Stream} if the interim response cannot be sent
     */
    public InputStream body() {
        if (continueExpected) {
            continueExpected = false;
            stream.write(Fields.encode("HTTP/1.1 100 Continue", List.of()));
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
        checkNotResponded();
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
        checkNotResponded();
        if (status < 200 || status > 599) {
            throw new IllegalArgumentException(
                    "the status of a response must be between 200 and 599, but is " + status);
        }
        Framing framing = Framing.ofDeclared(length);
        if (Framing.forbidsBody(status)) {
            if (length > 0) {
                throw new IllegalArgumentException("a response with the status " + status + " cannot have a body");
            }
            framing = Framing.EMPTY;
        } else if (length < 0 && line.isHttp10()) {
            framing = Framing.END_OF_STREAM;
        }
        BodyOutput out = new BodyOutput(stream, framing, method().equals("HEAD"));
        continueExpected = false;
        response = out;
        stream.write(ResponseHead.encode(
                status, responseHeaders, framing, host.eventLoop().epochMs()));
        return out;
    }

    private void checkNotResponded() {
        if (response != null) {
            throw new IllegalStateException("the response has already been started");
        }
    }

    /** @param path the matching route's path, without a trailing slash */
    void routedTo(String path) {
        routePath = path;
    }

    String routePath() {
        return routePath;
    }

    Optional<BodyOutput> response() {
        return Optional.ofNullable(response);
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
