package dev.starling.internal.http;

import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.core.http.Syntax;
import dev.starling.internal.host.http.ResponseHead;
import dev.starling.internal.host.http.Wire;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** One accepted connection of an {@link HttpServer}: the request loop, the input buffer and the timeouts. Only its own thread writes, and only that thread or its {@link DisconnectWatch} reads. */
final class ServerConnection implements Wire, AutoCloseable {
    /** The longest silence within a streamed request body, and after a streamed response. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);

    static final Duration LINGER_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(2);
    /** The time that a read gets to end by its own timeout, which permits a response. */
    private static final Duration READ_GRACE = Duration.ofSeconds(2);

    private static final int READ_BYTES = 16 << 10;
    /** Longer writes are split, so that the write timeout measures progress. */
    private static final int WRITE_BYTES = 256 << 10;

    private static final int LINGER_READS_MAX = 8;

    private enum State {
        /** The head of the next request is not complete. */
        IDLE,
        BUSY,
        EVICTED
    }

    /** Other threads use only this socket, because closing a TLS socket waits for a blocked write. */
    private final Socket tcp;
    /** The TCP socket, or the TLS socket above it. */
    private volatile Socket socket;
    /** Null if the server has no TLS, and once the first byte has selected the protocol. */
    private @Nullable SelfSignedTls offeredTls;

    private final ServerLimits limits;
    private final Runnable watchRequested;
    private final ByteBuffer input = ByteBuffer.allocate(READ_BYTES).limit(0);
    private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);
    private volatile long idleSinceNs = System.nanoTime();

    private long requestDeadlineNs;
    private boolean requestTimeoutLifted;
    private volatile @Nullable DisconnectWatch watch;
    private volatile long writeStartNs;
    private volatile boolean writing;
    private volatile long readDeadlineNs;
    private volatile boolean reading;

    /** Creates a connection. The callback must arrange for a call of {@link #startWatch}. */
    ServerConnection(Socket socket, @Nullable SelfSignedTls tls, ServerLimits limits, Runnable watchRequested) {
        this.watchRequested = watchRequested;
        this.socket = socket;
        tcp = socket;
        offeredTls = tls;
        this.limits = limits;
    }

    Socket socket() {
        return socket;
    }

    InetAddress address() {
        return tcp.getInetAddress();
    }

    /** Serves requests until the connection must be closed. */
    void serve(HttpServer.Handler handler) throws IOException {
        socket.setTcpNoDelay(true);
        boolean isHead = false;
        try {
            HttpExchange exchange;
            do {
                isHead = false;
                Head head = readHead();
                if (head == null) {
                    handler.overloaded();
                    refuse(/* linger= */ false);
                    return;
                }
                isHead = head.line().startsWith("HEAD ");
                exchange = new HttpExchange(this, head, limits.keepAlive());
                handle(handler, exchange, isHead);
            } while (exchange.isReusable() && awaitNextRequest());
        } catch (HttpException invalid) {
            handler.rejected(invalid.reason);
            reject(invalid, isHead);
        }
    }

    /** A client expects that a persistent connection may end between two requests (RFC 9112 §9.5), so an eviction needs no response. */
    private boolean awaitNextRequest() throws IOException {
        idleSinceNs = System.nanoTime();
        state.set(State.IDLE);
        endWatch();
        return input.hasRemaining() || fill(limits.requestTimeout());
    }

    /** Returns when this connection was accepted, or finished its last response. Thread-safe. */
    long idleSinceNs() {
        return idleSinceNs;
    }

    /** Makes the connection's thread end it if it is waiting for a request, and returns whether it was. Thread-safe. */
    boolean evictIfIdle() {
        try {
            if (state.get() != State.IDLE
                    || tcp.getInputStream().available() > 0
                    || !state.compareAndSet(State.IDLE, State.EVICTED)) {
                return false;
            }
            tcp.shutdownInput();
        } catch (IOException closed) {
            close();
        }
        return true;
    }

    /** Responds with 503 without regard to the request, and closes. Without lingering this never blocks, but a reset may follow. */
    void refuse(boolean linger) {
        try {
            writeError(new HttpException(503, "the server has too many connections; try again later"), false);
            if (linger) {
                linger(LINGER_TIMEOUT);
            } else {
                socket.shutdownOutput();
            }
        } catch (IOException disconnected) {
            // The client has gone, so it needs no response.
        } finally {
            close();
        }
    }

    /** Runs an action on another thread if the client leaves before the current handler returns or reads. */
    void onDisconnect(Runnable action) {
        endWatch();
        watch = new DisconnectWatch(this, action);
        watchRequested.run();
    }

    /** Begins to watch the client if the handler that has asked for it is still running. Thread-safe. */
    void startWatch() {
        DisconnectWatch requested = watch;
        if (requested != null) {
            requested.start();
        }
    }

    private void endWatch() {
        if (watch != null) {
            watch.closeAndAwait();
            watch = null;
        }
    }

    /** Appends input to the buffer. Returns false at the end of the stream. */
    boolean readAhead(Duration timeout) throws IOException {
        int end = input.compact().flip().limit();
        int count = readSocket(input.array(), end, input.capacity() - end, timeout);
        input.limit(end + Math.max(0, count));
        return count >= 0;
    }

    boolean isInputFull() {
        return input.limit() == input.capacity();
    }

    /** Answers a handler's unchecked exception with 500, and rethrows it for the thread's uncaught exception handler to report. */
    private void handle(HttpServer.Handler handler, HttpExchange exchange, boolean isHead) throws IOException {
        try {
            handler.handle(exchange);
        } catch (HttpException invalid) {
            if (exchange.response().isPresent()) {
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
        } finally {
            if (watch != null) {
                watch.close();
            }
        }
    }

    private void reject(HttpException invalid, boolean isHead) throws IOException {
        writeError(invalid, isHead);
        linger(LINGER_TIMEOUT);
    }

    private void writeError(HttpException invalid, boolean isHead) throws IOException {
        byte[] response = ResponseHead.rejection(invalid, isHead, epochMs());
        write(response, 0, response.length);
    }

    /** Returns null if the connection was evicted before the head was complete. */
    private @Nullable Head readHead() throws IOException {
        requestDeadlineNs = System.nanoTime() + limits.requestTimeout().toNanos();
        requestTimeoutLifted = false;
        HeadReader reader = new HeadReader(Syntax.STRICT, limits.head());
        Head head = reader.read(input);
        try {
            for (; head == null; head = reader.read(input)) {
                if (!fill(requestTimeLeft())) {
                    if (state.get() == State.EVICTED) {
                        return null;
                    }
                    throw new EOFException("the connection ended inside a request");
                }
                detectTls();
            }
        } catch (SocketTimeoutException slow) {
            if (reader.firstByte() < 0) {
                // Browsers open connections in advance, and would take a response for that of their later request.
                throw slow;
            }
            throw new HttpException(
                    408, "no complete request within " + limits.requestTimeout().toMillis() + " ms");
        }
        return state.compareAndSet(State.IDLE, State.BUSY) ? head : null;
    }

    private void detectTls() throws IOException {
        SelfSignedTls tls = offeredTls;
        offeredTls = null;
        if (tls != null && input.get(0) == SelfSignedTls.FIRST_BYTE) {
            byte[] consumed = new byte[input.remaining()];
            input.get(consumed);
            socket = tls.accept(tcp, consumed);
        }
    }

    /** Returns what is left of the current request's timeout. */
    private Duration requestTimeLeft() throws SocketTimeoutException {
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
        input.clear().limit(Math.max(0, count));
        return count >= 0;
    }

    private int readSocket(byte[] into, int offset, int length, Duration timeout) throws IOException {
        socket.setSoTimeout((int) Math.max(1, timeout.toMillis()));
        readDeadlineNs = System.nanoTime() + timeout.plus(READ_GRACE).toNanos();
        reading = true;
        try {
            return socket.getInputStream().read(into, offset, length);
        } catch (IOException failure) {
            if (state.get() == State.EVICTED) {
                // A socket whose input is shut down has no stream.
                return -1;
            }
            throw failure;
        } finally {
            reading = false;
        }
    }

    /** Lets the current request's body take any time while it makes progress. */
    void liftRequestTimeout() {
        requestTimeoutLifted = true;
    }

    private Duration bodyTimeout() throws SocketTimeoutException {
        return requestTimeoutLifted ? IDLE_TIMEOUT : requestTimeLeft();
    }

    @Override
    public ByteBuffer buffer() throws IOException {
        endWatch();
        if (!input.hasRemaining()) {
            fill(bodyTimeout());
        }
        return input;
    }

    /** Bypasses the buffer once it is empty, which saves an upload a copy. */
    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        endWatch();
        return input.hasRemaining()
                ? Wire.super.read(into, offset, length)
                : readSocket(into, offset, length, bodyTimeout());
    }

    boolean hasBufferedInput() {
        return input.hasRemaining();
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

    /** Makes closing send a reset, unless the chunked coding already shows where the body ends. */
    @Override
    public void setBodyUnfinished(Framing framing, boolean unfinished) {
        try {
            if (framing.equals(Framing.END_OF_STREAM)) {
                socket.setSoLinger(unfinished, 0);
            }
        } catch (SocketException broken) {
            close();
        }
    }

    @Override
    public long epochMs() {
        return System.currentTimeMillis();
    }

    /**
     * Tests whether a write or a TLS read has been blocked for too long. Each byte of an incomplete TLS record restarts the socket's own
     * timeout. Thread-safe.
     */
    boolean isStalled() {
        long nowNs = System.nanoTime();
        return (writing && nowNs - writeStartNs > WRITE_TIMEOUT.toNanos())
                || (reading && socket instanceof SSLSocket && nowNs - readDeadlineNs > 0);
    }

    /**
     * Sends FIN and waits for the client's. Closing with unread input would send RST, which can destroy a response in flight (RFC 9112
     * §9.6).
     *
     * @return whether the client has closed its side, which it does after it has read the whole response
     */
    boolean linger(Duration timeout) throws IOException {
        if (watch != null) {
            // The FIN makes the client close its side, which must not count as leaving.
            watch.close();
        }
        socket.shutdownOutput();
        endWatch();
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
            tcp.close();
        } catch (IOException ignored) {
            // The socket is unusable in any case.
        }
    }
}
