package dev.starling.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpPrincipal;
import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.text.Times;
import dev.starling.internal.host.http.BodyOutput;
import dev.starling.internal.services.Signal;
import dev.starling.peer.PeerException;
import dev.starling.sockets.PeerSocketAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Presents a {@link PeerHttpExchange} as the JDK's {@link HttpExchange}. */
final class JdkExchange extends HttpExchange {
    private static final int PLACEHOLDER_PORT = 80;

    private final PeerHttpExchange exchange;
    private final HttpContext context;
    private final Headers requestHeaders = new Headers();
    private final Headers responseHeaders = new Headers();
    private final Map<String, Object> attributes = new ConcurrentHashMap<>();
    private final Signal completion;
    /** Set by every read and write, so that a handler on another thread can show that it is still working. */
    private final AtomicBoolean active = new AtomicBoolean();

    private volatile InputStream in = new RequestBody();
    private volatile OutputStream out = new ResponseBody();
    private volatile int status = -1;
    private volatile boolean closed;
    private volatile @Nullable IOException closeFailure;

    JdkExchange(PeerHttpExchange exchange, HttpContext context) {
        this.exchange = exchange;
        this.context = context;
        completion = new Signal(exchange.host);
        exchange.headers().forEach((name, values) -> values.forEach(value -> requestHeaders.add(name, value)));
    }

    /** Blocks until the response is complete or the exchange is closed, which another thread may do. */
    void awaitCompletion() throws IOException {
        while (!completion.await(this::isComplete, exchange.limits.idleTimeout())) {
            if (!active.getAndSet(false)) {
                throw new IOException("the handler returned, and its exchange was neither used nor closed within "
                        + Times.text(exchange.limits.idleTimeout()));
            }
        }
        IOException failure = closeFailure;
        if (failure != null) {
            throw failure;
        }
    }

    private boolean isComplete() {
        return closed
                || (status != -1
                        && exchange.response().filter(BodyOutput::isComplete).isPresent());
    }

    @Override
    public void sendResponseHeaders(int code, long length) throws IOException {
        if (status != -1) {
            throw new IOException("the response headers have already been sent");
        }
        responseHeaders.forEach((name, values) -> {
            if (!Fields.isFraming(name)) {
                values.forEach(value -> exchange.responseHeader(name, value));
            }
        });
        try {
            exchange.respondStreaming(code, Framing.forbidsBody(code) ? 0 : declaredLength(length));
        } catch (PeerException e) {
            throw new IOException(e.getMessage(), e);
        }
        status = code;
        progress();
    }

    /** In the JDK's API, 0 means an unknown length and −1 means no body. For HEAD, the handler sets the header itself. */
    private long declaredLength(long length) {
        if (length < 0 && exchange.method().equals("HEAD")) {
            String header = responseHeaders.getFirst("Content-Length");
            return header == null ? -1 : Long.parseLong(header);
        }
        return length == 0 ? -1 : Math.max(0, length);
    }

    private void progress() {
        active.set(true);
        completion.signal();
    }

    @Override
    public void close() {
        try {
            // A filter's stream may have buffered data.
            out.close();
        } catch (IOException e) {
            closeFailure = e;
        } finally {
            closed = true;
            progress();
        }
    }

    private final class RequestBody extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            active.set(true);
            return exchange.body().read(into, offset, length);
        }
    }

    /** Handlers may obtain this stream before they send the headers. */
    private final class ResponseBody extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] from, int offset, int length) throws IOException {
            active.set(true);
            exchange.response()
                    .orElseThrow(() -> new IOException(
                            "the response headers have not been sent yet; call sendResponseHeaders first"))
                    .write(from, offset, length);
            progress();
        }

        @Override
        public void close() {
            exchange.response().ifPresent(BodyOutput::close);
            closed = true;
            progress();
        }
    }

    @Override
    public InputStream getRequestBody() {
        return in;
    }

    @Override
    public OutputStream getResponseBody() {
        return out;
    }

    @Override
    public void setStreams(@Nullable InputStream input, @Nullable OutputStream output) {
        if (input != null) {
            in = input;
        }
        if (output != null) {
            out = output;
        }
    }

    @Override
    public Headers getRequestHeaders() {
        return requestHeaders;
    }

    @Override
    public Headers getResponseHeaders() {
        return responseHeaders;
    }

    @Override
    public URI getRequestURI() {
        URI absolute = exchange.uri;
        // In a relative URI, a path that begins with two slashes would be taken for an authority.
        return absolute.getRawPath().startsWith("//")
                ? absolute
                : URI.create(absolute.getRawPath()
                        + exchange.query().map(query -> "?" + query).orElse(""));
    }

    @Override
    public String getRequestMethod() {
        return exchange.method();
    }

    @Override
    public String getProtocol() {
        return exchange.version();
    }

    @Override
    public HttpContext getHttpContext() {
        return context;
    }

    @Override
    public int getResponseCode() {
        return status;
    }

    @Override
    public InetSocketAddress getRemoteAddress() {
        return new PeerSocketAddress(exchange.caller(), PLACEHOLDER_PORT);
    }

    @Override
    public InetSocketAddress getLocalAddress() {
        return new PeerSocketAddress(exchange.host.identity().peerId(), PLACEHOLDER_PORT);
    }

    @Override
    public HttpPrincipal getPrincipal() {
        return new HttpPrincipal(exchange.caller().toString(), "libp2p");
    }

    @Override
    public @Nullable Object getAttribute(String name) {
        return attributes.containsKey(name)
                ? attributes.get(name)
                : context.getAttributes().get(name);
    }

    @Override
    public void setAttribute(String name, @Nullable Object value) {
        if (value == null) {
            attributes.remove(name);
        } else {
            attributes.put(name, value);
        }
    }
}
