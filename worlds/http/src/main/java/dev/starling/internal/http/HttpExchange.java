package dev.starling.internal.http;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;

/**
 * One request and its response. Both bodies can be streamed, and reads and writes block. Only {@link #close} is thread-safe.
 *
 * <p>A request body must have a Content-Length. A body with a transfer coding is never read and its connection is never reused, so the
 * end of a request is never ambiguous.
 */
public final class HttpExchange implements AutoCloseable {
    private static final Pattern ORIGIN = Pattern.compile("^(?i:http)://[^/]+");
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");
    private static final byte[] NO_BODY = {};

    private final ServerConnection connection;
    private final HttpHead head;
    private final String method;
    private final String target;
    private final boolean http10;
    private final long bodyBytes;
    private long unreadBytes;
    private boolean keepAlive;
    private boolean responseBegun;
    private boolean bodyBegun;
    private boolean complete;

    HttpExchange(ServerConnection connection, HttpHead head, boolean keepAliveAllowed) throws HttpException {
        this.connection = connection;
        this.head = head;
        String[] line = head.line().split(" ", -1);
        // A server must accept the absolute form that is meant for proxies (RFC 9112 §3.2.2).
        target = line.length == 3 ? ORIGIN.matcher(line[1]).replaceFirst("") : "";
        if (!target.startsWith("/") || !line[2].startsWith("HTTP/1.")) {
            throw new HttpException(400, "the request line is invalid");
        }
        method = line[0];
        http10 = line[2].equals("HTTP/1.0");
        List<String> lengths = head.headers().getOrDefault("content-length", List.of("0"));
        if (lengths.size() != 1 || !LENGTH.matcher(lengths.getFirst()).matches()) {
            throw new HttpException(400, "the Content-Length is invalid");
        }
        bodyBytes = Long.parseLong(lengths.getFirst());
        unreadBytes = bodyBytes;
        keepAlive = keepAliveAllowed && !http10 && !hasTransferCoding() && !head.has("connection", "close");
    }

    public HttpHead head() {
        return head;
    }

    public String method() {
        return method;
    }

    /** Returns the path and the query, not decoded. */
    public String target() {
        return target;
    }

    /** Returns the value of a header that occurs exactly once and is not empty. The name must be in lower case. */
    public Optional<String> header(String name) {
        return Optional.of(head.only(name)).filter(value -> !value.isEmpty());
    }

    /** Tests whether a header occurs at all. The name must be in lower case. */
    public boolean hasHeader(String name) {
        return head.headers().containsKey(name);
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
        return bodyBytes;
    }

    private boolean hasTransferCoding() {
        return hasHeader("transfer-encoding");
    }

    /** Rejects an HTTP/1.1 request that does not have exactly one Host (RFC 9112 §3.2). */
    public void requireHost() throws HttpException {
        if (!http10 && head.headers().getOrDefault("host", List.of()).size() != 1) {
            throw new HttpException(400, "a request without a host, or with several");
        }
    }

    /** Rejects a request whose body has no declared length. */
    public void requireKnownLength() throws HttpException {
        if (hasTransferCoding()) {
            throw new HttpException(411, "a request body needs a Content-Length");
        }
    }

    /** Rejects a request that has a body, or after which the client has sent more without waiting for the response. */
    public void requireNoBody() throws HttpException {
        if (hasTransferCoding() || bodyBytes > 0 || connection.hasBufferedInput()) {
            throw new HttpException(400, "a request with a body");
        }
    }

    /** Returns the body as a stream that may take any time while it makes progress. The stream throws if the body is cut short. */
    public InputStream body() throws IOException {
        return openBody(false);
    }

    /** Reads the whole body, which must arrive within the request timeout. The caller must have checked {@link #bodyBytes}. */
    public byte[] readBody() throws IOException {
        return openBody(true).readAllBytes();
    }

    private InputStream openBody(boolean withinRequestTimeout) throws IOException {
        if (hasTransferCoding()) {
            throw new IOException("transfer codings are not supported");
        }
        if (!http10 && head.has("expect", "100-continue")) {
            connection.output().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        }
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (unreadBytes == 0) {
                    return -1;
                }
                Duration timeout = withinRequestTimeout ? connection.requestTimeLeft() : ServerConnection.IDLE_TIMEOUT;
                int count = connection.read(into, offset, (int) Math.min(unreadBytes, length), timeout);
                if (count < 0) {
                    throw new IOException("the request body was cut off " + unreadBytes + " bytes before its end");
                }
                unreadBytes -= count;
                return count;
            }
        };
    }

    /** Closes the connection after the response, so that nothing that follows this request is read as another one. */
    public void closeAfterResponse() {
        keepAlive = false;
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
        respond(status, headers, Map.of("Content-Length", Integer.toString(body.length)), isHead() ? NO_BODY : body);
    }

    /** Sends a response whose status, such as 204 or 304, rules out a body. */
    public void respondWithoutBody(int status, Map<String, String> headers) throws IOException {
        respond(status, headers, Map.of(), NO_BODY);
    }

    private void respond(int status, Map<String, String> headers, Map<String, String> framing, byte[] body)
            throws IOException {
        writeHead(status, headers, framing, body);
        complete = true;
        if (!keepAlive) {
            connection.linger(ServerConnection.LINGER_TIMEOUT);
        }
    }

    /** Begins a response of a known length, and returns the stream for its body. The connection ends unless all bytes are written. */
    public OutputStream respond(int status, Map<String, String> headers, long bytes) throws IOException {
        writeHead(status, headers, Map.of("Content-Length", Long.toString(bytes)), NO_BODY);
        complete = bytes == 0 || isHead();
        return unlessHead(new FilterOutputStream(connection.output()) {
            private long written;

            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] data, int offset, int length) throws IOException {
                out.write(data, offset, length);
                written += length;
                complete = written == bytes;
            }
        });
    }

    /**
     * Begins a 200 response of unknown length. Closing the stream marks the body as complete, and the connection ends with it. HTTP/1.0
     * has no chunks, so there the connection ends with a reset unless the stream was closed, even if this process is killed.
     */
    public OutputStream respondChunked(Map<String, String> headers) throws IOException {
        closeAfterResponse();
        OutputStream body = unlessHead(writeHead(
                200,
                headers,
                http10 ? Map.of("Accept-Ranges", "none") : Map.of("Transfer-Encoding", "chunked"),
                NO_BODY));
        return http10 && !isHead() ? new CloseDelimitedBody(connection.socket(), body) : body;
    }

    private ResponseWriter writeHead(int status, Map<String, String> headers, Map<String, String> framing, byte[] body)
            throws IOException {
        keepAlive &= unreadBytes == 0;
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.putAll(framing);
        if (!keepAlive) {
            all.put("Connection", "close");
        }
        ResponseWriter writer = new ResponseWriter(connection.output());
        writer.head(status, all, body);
        bodyBegun = true;
        responseBegun = true;
        return writer;
    }

    /** Tests whether the method is HEAD, whose response has no body. */
    public boolean isHead() {
        return method.equals("HEAD");
    }

    private OutputStream unlessHead(OutputStream body) {
        return isHead() ? OutputStream.nullOutputStream() : body;
    }

    /** Waits for the client to close the connection after a streamed response. Returns whether it did, and so has read the response. */
    public boolean awaitDelivery() throws IOException {
        return connection.linger(ServerConnection.IDLE_TIMEOUT);
    }

    /** Returns the socket for a protocol upgrade. The server closes it when the handler returns. */
    public Socket socket() {
        responseBegun = true;
        return connection.socket();
    }

    /** Closes the TCP connection. Unlike closing a {@link #socket} with TLS, this never blocks. Thread-safe. */
    public void disconnect() {
        connection.close();
    }

    /** Tests whether a response head has been written, or the handler has taken over the socket. */
    boolean hasResponseBegun() {
        return responseBegun;
    }

    /** Tests whether a response head has been written through this exchange. */
    boolean hasBodyBegun() {
        return bodyBegun;
    }

    boolean isReusable() {
        return keepAlive && complete;
    }

    /** Aborts the exchange by closing its connection. */
    @Override
    public void close() {
        connection.close();
    }
}
