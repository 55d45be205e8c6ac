package dev.starling.http;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.services.Deadline;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request for {@link PeerHttpClient#send}. It is a GET without a body until it is changed. Instances are immutable and
 * thread-safe, and their methods do not block.
 */
public final class PeerHttpRequest {
    private static final String SCHEME = "multiaddr:";

    /** Produces the body of a request. */
    @FunctionalInterface
    public interface BodyWriter {
        /**
         * Writes the body, which ends when this method returns. It runs on its own thread, once for each time that the
         * request is sent, and may block. If it throws, the stream is reset.
         *
         * @param out an unbuffered stream; each write is sent at once and blocks while the server does not read
         */
        void writeTo(OutputStream out) throws IOException;
    }

    record Body(Framing framing, BodyWriter writer) {}

    final Multiaddr server;
    final String target;
    final String method;
    final List<Head.Header> headers;
    final @Nullable Body body;
    final Duration timeout;

    private PeerHttpRequest(
            Multiaddr server,
            String target,
            String method,
            List<Head.Header> headers,
            @Nullable Body body,
            Duration timeout) {
        this.server = server;
        this.target = target;
        this.method = method;
        this.headers = List.copyOf(headers);
        this.body = body;
        this.timeout = timeout;
    }

    /**
     * Returns a request to a server that is looked up by its id. See {@link #to(Multiaddr, String)}.
     *
     * @throws IllegalArgumentException if the target does not begin with a slash
     */
    public static PeerHttpRequest to(PeerId server, String target) {
        return to(Multiaddr.of(server), target);
    }

    /**
     * Returns a request to the server at a libp2p address.
     *
     * @param target the path and the optional query, such as {@code /search?q=swift}. Percent-escapes are kept, and
     *     characters that a URI cannot contain are escaped
     * @throws IllegalArgumentException if the target does not begin with a slash, or if the address has an HTTP component
     */
    public static PeerHttpRequest to(Multiaddr server, String target) {
        if (server.has(MultiaddrProtocol.HTTP) || server.has(MultiaddrProtocol.HTTPS)) {
            throw new IllegalArgumentException(
                    server + " is the address of an ordinary HTTP server; use java.net.http.HttpClient for it");
        }
        if (server.has(MultiaddrProtocol.HTTP_PATH)) {
            throw new IllegalArgumentException(
                    server + " already has an http-path; give a single path, at the end of a multiaddr: URI");
        }
        if (!target.startsWith("/")) {
            throw new IllegalArgumentException("the target " + Fields.quote(target) + " must begin with a slash");
        }
        URI uri = UrlText.toUri("http://peer" + target);
        String escaped = uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
        return new PeerHttpRequest(server, escaped, "GET", List.of(), null, Deadline.FOREVER);
    }

    /**
     * Returns a request for a URI such as {@code multiaddr:/dns4/example.org/tcp/4001/p2p/ID/http-path/a%2Fb?q=1}, which
     * has the target {@code /a/b?q=1}. Without {@code http-path}, the path is {@code /}.
     *
     * @throws IllegalArgumentException if the URI has another scheme or an invalid address
     */
    public static PeerHttpRequest to(String uri) {
        if (!uri.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            throw new IllegalArgumentException(Fields.quote(UrlText.redact(uri))
                    + " is not a multiaddr URI, such as multiaddr:/p2p/ID/http-path/index.html");
        }
        String[] parts = uri.substring(SCHEME.length()).split("#", 2)[0].split("\\?", 2);
        List<Multiaddr.Component> components =
                new ArrayList<>(Multiaddr.parse(parts[0]).components());
        String path = "";
        if (components.getLast().protocol() == MultiaddrProtocol.HTTP_PATH) {
            path = components.removeLast().text().replace("%2F", "/");
        }
        String query = parts.length > 1 ? "?" + parts[1] : "";
        return to(Multiaddr.of(components), (path.startsWith("/") ? path : "/" + path) + query);
    }

    /**
     * Returns a copy with another method, such as {@code POST}.
     *
     * @throws IllegalArgumentException if the name is not an HTTP token, or is {@code CONNECT}
     */
    public PeerHttpRequest method(String name) {
        if (!Head.isToken(name) || name.equals("CONNECT")) {
            throw new IllegalArgumentException(Fields.quote(name) + " is not a supported HTTP method");
        }
        return new PeerHttpRequest(server, target, name, headers, body, timeout);
    }

    /**
     * Returns a copy with one more header. {@code Host} is the server's peer id unless it is set here.
     *
     * @throws IllegalArgumentException if the name is not a token; if the value has a control character or is not
     *     ISO 8859-1; or for {@code Content-Length}, {@code Transfer-Encoding}, {@code Connection} and {@code Upgrade}
     */
    public PeerHttpRequest header(String name, String value) {
        List<Head.Header> more = new ArrayList<>(headers);
        more.add(Fields.checked(name, value));
        return new PeerHttpRequest(server, target, method, more, body, timeout);
    }

    /** Returns a copy whose body is a copy of these bytes. The method does not change. */
    public PeerHttpRequest body(byte[] bytes) {
        byte[] copy = bytes.clone();
        return body(copy.length, out -> out.write(copy));
    }

    /**
     * Returns a copy with a streamed body. The method does not change.
     *
     * @param length the exact number of bytes, or −1 if it is unknown, in which case the body is sent in chunks
     * @throws IllegalArgumentException if the length is less than −1
     */
    public PeerHttpRequest body(long length, BodyWriter writer) {
        Body streamed = new Body(Framing.ofDeclared(length), Objects.requireNonNull(writer, "writer"));
        return new PeerHttpRequest(server, target, method, headers, streamed, timeout);
    }

    /**
     * Returns a copy with a limit for the whole exchange, from the connection attempt to the end of the response's body.
     * By default, only {@link HttpLimits#idleTimeout()} applies. A timeout that is not positive expires at once.
     */
    public PeerHttpRequest timeout(Duration total) {
        return new PeerHttpRequest(server, target, method, headers, body, Objects.requireNonNull(total, "total"));
    }

    /** Returns the method, the path and the server. The query is left out, because it may contain secrets. */
    @Override
    public String toString() {
        return method + " " + target.split("\\?", 2)[0] + " at " + server;
    }
}
