package dev.starling.net.http;

import dev.starling.display.VisibleText;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** One accepted connection of an {@link HttpServer}: the request loop, the input buffer and the timeouts. Only its own thread reads and writes. */
final class ServerConnection implements AutoCloseable {
    /** The longest silence within a streamed request body, and after a streamed response. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);

    static final Duration LINGER_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(2);
    private static final int READ_BYTES = 16 << 10;
    /** Longer writes are split, so that the write timeout measures progress. */
    private static final int WRITE_BYTES = 256 << 10;

    private static final int LINGER_READS_MAX = 8;
    private static final int EMPTY_LINES_MAX = 8;

    private final Socket socket;
    private final ServerLimits limits;
    private final ByteBuf input = Unpooled.wrappedBuffer(new byte[READ_BYTES]).clear();
    private long requestDeadlineNs;
    private volatile long writeStartNs;
    private volatile boolean writing;

    ServerConnection(Socket socket, ServerLimits limits) {
        this.socket = socket;
        this.limits = limits;
    }

    Socket socket() {
        return socket;
    }

    /** Serves requests until the connection must be closed. */
    void serve(HttpServer.Handler handler) throws IOException {
        socket.setTcpNoDelay(true);
        boolean isHead = false;
        try {
            HttpExchange exchange;
            do {
                isHead = false;
                HttpHead head = readHead();
                isHead = head.line().startsWith("HEAD ");
                exchange = new HttpExchange(this, head, limits.keepAlive());
                handle(handler, exchange, isHead);
            } while (exchange.isReusable() && (input.isReadable() || fill(limits.requestTimeout())));
        } catch (HttpException invalid) {
            handler.rejected(invalid.reason);
            reject(invalid, isHead);
        }
    }

    /** Answers a handler's unchecked exception with 500, and rethrows it for the thread's uncaught exception handler to report. */
    private void handle(HttpServer.Handler handler, HttpExchange exchange, boolean isHead)
            throws IOException, HttpException {
        try {
            handler.handle(exchange);
        } catch (HttpException invalid) {
            if (exchange.hasBodyBegun()) {
                // An error response would become part of the body.
                handler.rejected(invalid.reason);
                throw new IOException(invalid.reason, invalid);
            }
            throw invalid;
        } catch (RuntimeException failure) {
            if (!exchange.hasResponseBegun()) {
                try {
                    // The exception's message is not for the client, because it may reveal internals.
                    reject(new HttpException(500, "internal server error"), isHead);
                } catch (IOException disconnected) {
                    failure.addSuppressed(disconnected);
                }
            }
            throw failure;
        }
    }

    private void reject(HttpException invalid, boolean isHead) throws IOException {
        byte[] text = (VisibleText.inline(invalid.reason) + "\n").getBytes(StandardCharsets.UTF_8);
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", "text/plain; charset=utf-8");
        headers.put("X-Content-Type-Options", "nosniff");
        headers.put("Content-Length", Integer.toString(text.length));
        headers.put("Connection", "close");
        if (invalid.status == 426) {
            // The response must name the required protocol and version (RFC 9110 §15.5.22, RFC 6455 §4.4).
            headers.put("Upgrade", "websocket");
            headers.put("Sec-WebSocket-Version", "13");
            headers.put("Connection", "Upgrade, close");
        }
        OutputStream out = output();
        new ResponseWriter(out).head(invalid.status, headers);
        if (!isHead) {
            out.write(text);
        }
        linger(LINGER_TIMEOUT);
    }

    private HttpHead readHead() throws IOException, HttpException {
        requestDeadlineNs = System.nanoTime() + limits.requestTimeout().toNanos();
        HttpHead.Collector collector =
                new HttpHead.Collector(limits.lineBytesMax(), limits.headBytesMax(), limits.headersMax());
        collector.allowEmptyLines(EMPTY_LINES_MAX);
        while (!collector.take(input)) {
            if (!fill(requestTimeLeft())) {
                throw new EOFException("the connection ended inside a request");
            }
        }
        return collector.head();
    }

    /** Returns what is left of the current request's timeout. */
    Duration requestTimeLeft() throws SocketTimeoutException {
        long leftNs = requestDeadlineNs - System.nanoTime();
        if (leftNs <= 0) {
            throw new SocketTimeoutException(
                    "no complete request within " + limits.requestTimeout().toMillis() + " ms");
        }
        return Duration.ofNanos(leftNs);
    }

    /** Replaces the buffer's content with new bytes. Returns false at the end of the stream. */
    private boolean fill(Duration timeout) throws IOException {
        int count = readSocket(input.array(), 0, input.capacity(), timeout);
        input.setIndex(0, Math.max(0, count));
        return count >= 0;
    }

    private int readSocket(byte[] into, int offset, int length, Duration timeout) throws IOException {
        socket.setSoTimeout((int) Math.max(1, timeout.toMillis()));
        return socket.getInputStream().read(into, offset, length);
    }

    /** Reads bytes that follow the head. Returns -1 at the end of the stream. */
    int read(byte[] into, int offset, int length, Duration timeout) throws IOException {
        if (!input.isReadable()) {
            return readSocket(into, offset, length, timeout);
        }
        int count = Math.min(length, input.readableBytes());
        input.readBytes(into, offset, count);
        return count;
    }

    boolean hasBufferedInput() {
        return input.isReadable();
    }

    /** Returns an unbuffered stream to the client. Closing it has no effect. */
    OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                try {
                    for (int done = 0; done < length; done += WRITE_BYTES) {
                        writeStartNs = System.nanoTime();
                        writing = true;
                        socket.getOutputStream().write(bytes, offset + done, Math.min(WRITE_BYTES, length - done));
                    }
                } finally {
                    writing = false;
                }
            }
        };
    }

    /** Tests whether a write has been blocked for too long. Thread-safe. */
    boolean isStalled() {
        return writing && System.nanoTime() - writeStartNs > WRITE_TIMEOUT.toNanos();
    }

    /**
     * Sends FIN and waits for the client's. Closing with unread input would send RST, which can destroy a response in flight (RFC 9112
     * §9.6).
     *
     * @return whether the client has closed its side, which it does after it has read the whole response
     */
    boolean linger(Duration timeout) throws IOException {
        socket.shutdownOutput();
        try {
            for (int i = 0; i < LINGER_READS_MAX; i++) {
                if (!fill(timeout)) {
                    return true;
                }
            }
            return false;
        } catch (SocketTimeoutException stillOpen) {
            return false;
        }
    }

    /** Closes the socket, which ends any blocked read or write. Thread-safe. */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException ignored) {
            // The socket is unusable in any case.
        }
    }
}
