package dev.starling.internal.http;

import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.host.http.BodyOutput;
import dev.starling.internal.host.http.Exchange;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocket;

/**
 * An exchange on a socket, which adds the client's address, upgrades and the watch for a disconnect. Only {@link #close} is thread-safe.
 *
 * <p>A request body must have a Content-Length. A chunked body is never read and its connection is never reused, so the end of a request
 * is never ambiguous.
 */
public final class HttpExchange extends Exchange implements AutoCloseable {
    private final ServerConnection connection;
    private boolean upgraded;

    HttpExchange(ServerConnection connection, Head head, boolean keepAlive) throws HttpException {
        super(connection, head, Long.MAX_VALUE, keepAlive);
        this.connection = connection;
    }

    /** Returns the value of a header that occurs exactly once and is not empty. */
    public Optional<String> header(String name) {
        return Optional.of(head().only(name)).filter(value -> !value.isEmpty());
    }

    /** Tests whether a header occurs at all. */
    public boolean hasHeader(String name) {
        return head().has(name);
    }

    public InetSocketAddress remote() {
        return (InetSocketAddress) connection.socket().getRemoteSocketAddress();
    }

    /** Tests whether the request arrived over TLS. */
    public boolean isEncrypted() {
        return connection.socket() instanceof SSLSocket;
    }

    /** Returns the Content-Length, or 0 if there is none. */
    public long bodyBytes() {
        return requestFraming().length();
    }

    /** Rejects an HTTP/1.1 request that does not have exactly one Host (RFC 9112 §3.2). */
    public void requireHost() throws HttpException {
        if (!line().isHttp10() && head().values("Host").size() != 1) {
            throw new HttpException(400, "a request without a host, or with several");
        }
    }

    /** Rejects a request whose body has no declared length. */
    public void requireKnownLength() throws HttpException {
        if (requestFraming().kind() != Framing.Kind.LENGTH) {
            throw new HttpException(411, "a request body needs a Content-Length");
        }
    }

    /** Rejects a request that has a body, or after which the client has sent more without waiting for the response. */
    public void requireNoBody() throws HttpException {
        if (requestFraming().kind() != Framing.Kind.LENGTH || bodyBytes() > 0 || connection.hasBufferedInput()) {
            throw new HttpException(400, "a request with a body");
        }
    }

    /** Returns the body as a stream that may take any time while it makes progress. The stream throws if the body is cut short. */
    public InputStream body() throws IOException {
        connection.liftRequestTimeout();
        return openBody();
    }

    /** Reads the whole body, which must arrive within the request timeout. The caller must have checked {@link #bodyBytes}. */
    public byte[] readBody() throws IOException {
        return openBody().readAllBytes();
    }

    private InputStream openBody() throws IOException {
        requireKnownLength();
        sendContinue();
        return requestBody();
    }

    /**
     * Runs an action on another thread if the client closes or resets the connection, or the server is closed, before the handler
     * returns. A client that only shuts down its output cannot be told from one that has left. Reading the body ends the watch.
     */
    public void onDisconnect(Runnable action) {
        connection.onDisconnect(action);
    }

    /** Sends a complete response. For HEAD, the body is left out. */
    public void respond(int status, Map<String, String> headers, byte[] body) throws IOException {
        send(status, fields(headers), body);
        if (!isReusable()) {
            connection.linger(ServerConnection.LINGER_TIMEOUT);
        }
    }

    /** Begins a response of a known length, and returns the stream for its body. The connection ends unless all bytes are written. */
    public OutputStream respond(int status, Map<String, String> headers, long bytes) throws IOException {
        return begin(status, fields(headers), bytes);
    }

    /** Like {@link #respond(int, Map, long)}, but the first of those bytes leave with the head, so that the client wakes only once. */
    public OutputStream respond(int status, Map<String, String> headers, long bytes, byte[] first) throws IOException {
        return begin(status, fields(headers), bytes, first);
    }

    /**
     * Begins a 200 response of unknown length. Closing the stream marks the body as complete, and the connection ends with it. HTTP/1.0
     * has no chunks, so there the connection ends with a reset unless the stream was closed, even if this process is killed.
     */
    public OutputStream respondChunked(Map<String, String> headers) throws IOException {
        closeAfterResponse();
        Map<String, String> all = new LinkedHashMap<>(headers);
        if (line().isHttp10()) {
            all.put("Accept-Ranges", "none");
        }
        BodyOutput body = begin(200, fields(all), UNKNOWN_LENGTH);
        return new FilterOutputStream(body) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                body.write(bytes, offset, length);
            }

            @Override
            public void close() throws IOException {
                body.finish();
            }
        };
    }

    private static List<Head.Header> fields(Map<String, String> headers) {
        List<Head.Header> fields = new ArrayList<>(headers.size());
        for (Map.Entry<String, String> header : headers.entrySet()) {
            fields.add(new Head.Header(header.getKey(), header.getValue().strip()));
        }
        return fields;
    }

    /** Waits for the client to close the connection after a streamed response. Returns whether it did, and so has read the response. */
    public boolean awaitDelivery() throws IOException {
        return connection.linger(ServerConnection.IDLE_TIMEOUT);
    }

    /** Returns the socket for a protocol upgrade. The server closes it when the handler returns. */
    public Socket socket() {
        upgraded = true;
        return connection.socket();
    }

    /** Tests whether a response head has been written, or the handler has taken over the socket. */
    boolean hasResponseBegun() {
        return upgraded || response().isPresent();
    }

    /** Aborts the exchange by closing its TCP connection. Unlike closing a {@link #socket} with TLS, this never blocks. */
    @Override
    public void close() {
        connection.close();
    }
}
