package dev.starling.internal.http.websocket;

import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.HttpExchange;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A WebSocket of whole messages on a blocking socket, as client or server. One thread reads in {@link #read}, and the threads of a
 * {@link WriteQueue} write. Sending is thread-safe and never blocks: messages wait in a queue that a {@link MemoryBudget} bounds.
 */
public final class WebSocketConnection implements AutoCloseable {
    private static final int READ_BYTES = 16 << 10;
    private static final int WRITE_BYTES = 64 << 10;
    private static final int SHORT_WRITE_BYTES = 256;
    private static final int FRAGMENT_BYTES = 32 << 10;
    /** The memory that a queued frame needs in addition to its payload. */
    private static final int FRAME_BYTES = 48;

    private static final byte[] NOTHING = {};
    private static final WriteQueue WRITES = new WriteQueue();

    private static final int TRY_AGAIN_LATER = 1013;
    /** The time that the peer has to answer a Close frame. */
    private static final int CLOSE_TIMEOUT_MS = 1_000;

    private static final int FLUSH_TIMEOUT_MS = 500;

    /** Receives the messages, one at a time, on the reading thread. */
    public interface Listener {
        void binary(byte[] message);

        void text(String message);

        /** Reports invalid input. The connection then closes with this code, unless the listener has dismissed it with another. */
        default void refused(int code, String reason) {}

        /** Reports the peer's Close frame. */
        default void closed(String reason) {}

        /** Reports that the peer has not answered a ping. */
        default void timedOut() {}
    }

    private record Frame(int opcode, byte[] payload) {}

    private final Socket socket;
    private final int messageBytesMax;
    private final MemoryBudget budget;
    /** The source of masking keys for a client; null for a server. */
    private final @Nullable RandomGenerator masks;

    private String handshakeResponse = "";
    /** Only the writer uses this. */
    private int bytesSincePing;

    private final Runnable nextWrite = this::writeAndContinue;
    private final CountDownLatch outputEnded = new CountDownLatch(1);
    /** Guards the fields below. */
    private final Object lock = new Object();

    private final Deque<Frame> waiting = new ArrayDeque<>();
    /** Only the latest ping is answered (RFC 6455 §5.5.3). */
    private @Nullable Frame pong;
    /** Bytes that are queued, being written or partly received. */
    private int held;

    private boolean started;
    /** Whether a write is queued or running, or the output has ended. */
    private boolean writing;

    private boolean closing;
    private boolean dropped;
    private boolean closed;

    /** Ends the connection below the socket. */
    private volatile Closeable transport;

    WebSocketConnection(Socket socket, int messageBytesMax, MemoryBudget budget, @Nullable RandomGenerator masks) {
        this.socket = socket;
        transport = socket;
        this.messageBytesMax = messageBytesMax;
        this.budget = budget;
        this.masks = masks;
        budget.add(this);
    }

    /**
     * Checks an upgrade request and returns the server's side. Nothing is sent before {@link #start}, so the caller can still respond
     * with an error instead.
     */
    public static WebSocketConnection forRequest(HttpExchange exchange, int messageBytesMax, MemoryBudget budget)
            throws HttpException {
        return forRequest(exchange, WsHandshake.subprotocol(exchange.head()), messageBytesMax, budget);
    }

    /** Like {@link #forRequest(HttpExchange, int, MemoryBudget)}, but selects the given subprotocol, or none if it is empty. */
    public static WebSocketConnection forRequest(
            HttpExchange exchange, String subprotocol, int messageBytesMax, MemoryBudget budget) throws HttpException {
        String key = WsHandshake.checkRequest(exchange.head(), "/");
        WebSocketConnection connection = new WebSocketConnection(exchange.socket(), messageBytesMax, budget, null);
        connection.transport = exchange::close;
        connection.handshakeResponse = WsHandshake.response(key, subprotocol);
        return connection;
    }

    /** Begins to write. On a server, that first completes the handshake. */
    public void start() {
        synchronized (lock) {
            started = true;
        }
        wakeWriter();
    }

    /** Reads messages until the connection ends. After {@code idleMs} without input it sends a ping, and after twice that it gives up. */
    public void read(Listener listener, int idleMs) throws IOException {
        socket.setSoTimeout(0);
        Assembler assembler = new Assembler(listener);
        FrameDecoder frames = new FrameDecoder(masks == null, true, assembler);
        InputStream in = socket.getInputStream();
        byte[] bytes = new byte[READ_BYTES];
        try (SilenceWatch silence = new SilenceWatch(
                Duration.ofMillis(idleMs), () -> put(new Frame(FrameEncoder.PING, NOTHING)), this::abort)) {
            while (!assembler.over) {
                int count = silence.read(in, bytes);
                if (count < 0) {
                    return;
                }
                ByteBuffer piece = ByteBuffer.wrap(bytes, 0, count);
                while (piece.hasRemaining()) {
                    frames.read(piece);
                }
            }
        } catch (SocketTimeoutException silent) {
            listener.timedOut();
        } catch (FrameException invalid) {
            listener.refused(invalid.closeCode, invalid.reason);
            dismiss(invalid.closeCode, invalid.reason);
        } finally {
            holdInbound(-assembler.size);
        }
    }

    /** Assembles messages from the pieces of their frames. */
    private final class Assembler implements FrameDecoder.Sink {
        private final Listener listener;
        private byte[] message = NOTHING;
        private int size;
        private boolean over;

        Assembler(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void data(ByteBuffer piece) {
            int length = piece.remaining();
            if (!over && size + length > messageBytesMax) {
                fail(FrameException.TOO_BIG, "a message has at most " + messageBytesMax + " bytes here");
            } else if (!over) {
                holdInbound(length);
                if (size + length > message.length) {
                    message = Arrays.copyOf(message, Math.max(size + length, Math.min(messageBytesMax, 2 * size)));
                }
                piece.get(message, size, length);
                size += length;
            }
        }

        @Override
        public void end(boolean text) {
            if (over) {
                return;
            }
            byte[] whole = size == message.length ? message : Arrays.copyOf(message, size);
            holdInbound(-whole.length);
            // A reused buffer would stay as large as the longest message, and no limit would count it.
            message = NOTHING;
            size = 0;
            if (text) {
                try {
                    listener.text(FrameDecoder.text(ByteBuffer.wrap(whole)));
                } catch (FrameException invalid) {
                    fail(invalid.closeCode, invalid.reason);
                }
            } else {
                listener.binary(whole);
            }
        }

        private void fail(int code, String reason) {
            over = true;
            listener.refused(code, reason);
            dismiss(code, reason);
        }

        @Override
        public void ping(byte[] payload) {
            synchronized (lock) {
                pong = new Frame(FrameEncoder.PONG, payload);
            }
            wakeWriter();
        }

        @Override
        public void close(int code, String reason) {
            over = true;
            listener.closed(reason);
            dismiss(FrameEncoder.NORMAL, "");
        }
    }

    /** Queues a binary message. The caller must not change the array afterwards. */
    public void send(byte[] message) {
        put(new Frame(FrameEncoder.BINARY, message));
    }

    /** Queues a text message. */
    public void send(String message) {
        put(new Frame(FrameEncoder.TEXT, message.getBytes(StandardCharsets.UTF_8)));
    }

    /** Queues a Close frame. Later messages are discarded. */
    public void dismiss(int code, String reason) {
        put(new Frame(FrameEncoder.CLOSE, FrameEncoder.closePayload(code, reason)));
    }

    private void put(Frame frame) {
        boolean tooSlow;
        synchronized (lock) {
            if (closing || closed) {
                return;
            }
            waiting.add(frame);
            hold(frame);
            closing = frame.opcode == FrameEncoder.CLOSE;
            tooSlow = held > budget.eachMax();
        }
        wakeWriter();
        if (tooSlow) {
            dropAsTooSlow();
        }
        budget.enforce();
    }

    private void wakeWriter() {
        synchronized (lock) {
            if (writing || !started) {
                return;
            }
            writing = true;
        }
        WRITES.add(nextWrite);
    }

    /** Tests whether the connection was dropped because the peer reads too slowly. */
    public boolean isDropped() {
        synchronized (lock) {
            return dropped;
        }
    }

    /** Returns the bytes that dropping this connection would free. */
    int held() {
        synchronized (lock) {
            return dropped ? 0 : held;
        }
    }

    /** Returns the bytes of a dropped connection, which will be free shortly. */
    int heldAfterDrop() {
        synchronized (lock) {
            return dropped ? held : 0;
        }
    }

    /** Discards the queue, tries to send a Close frame, and closes the socket shortly afterwards. */
    void dropAsTooSlow() {
        synchronized (lock) {
            if (dropped || closed) {
                return;
            }
            dropped = true;
            closing = true;
            waiting.forEach(this::release);
            waiting.clear();
            Frame close = new Frame(FrameEncoder.CLOSE, FrameEncoder.closePayload(TRY_AGAIN_LATER, "too far behind"));
            waiting.add(close);
            hold(close);
        }
        wakeWriter();
        // The frames that are being written stay in memory until the socket is closed.
        Thread.ofVirtual().name("websocket closer").start(() -> {
            try {
                Thread.sleep(CLOSE_TIMEOUT_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            abort();
        });
    }

    private void hold(Frame frame) {
        held += FRAME_BYTES + frame.payload.length;
        budget.hold(FRAME_BYTES);
        budget.hold(frame.payload);
    }

    private void release(Frame frame) {
        held -= FRAME_BYTES + frame.payload.length;
        budget.hold(-FRAME_BYTES);
        budget.release(frame.payload);
    }

    private void holdInbound(int bytes) {
        synchronized (lock) {
            held += bytes;
        }
        budget.hold(bytes);
        if (bytes > 0) {
            budget.enforce();
        }
    }

    private void writeAndContinue() {
        try {
            if (!writeBatch()) {
                outputEnded.countDown();
                return;
            }
        } catch (IOException disconnected) {
            // The reader gets the same error.
            outputEnded.countDown();
            return;
        }
        synchronized (lock) {
            writing = !closed && (pong != null || !waiting.isEmpty());
            if (!writing) {
                return;
            }
        }
        WRITES.add(nextWrite);
    }

    /** Writes the next frames. Returns false once a Close frame has been written. */
    boolean writeBatch() throws IOException {
        OutputStream out = socket.getOutputStream();
        if (!handshakeResponse.isEmpty()) {
            out.write(handshakeResponse.getBytes(StandardCharsets.ISO_8859_1));
            handshakeResponse = "";
        }
        List<Frame> batch = nextBatch();
        if (batch.isEmpty()) {
            return true;
        }
        try {
            write(batch, out);
        } finally {
            synchronized (lock) {
                batch.forEach(this::release);
            }
        }
        if (batch.getLast().opcode != FrameEncoder.CLOSE) {
            return true;
        }
        if (masks == null) {
            // The server closes the TCP connection first (RFC 6455 §7.1.1).
            socket.shutdownOutput();
        }
        socket.setSoTimeout(CLOSE_TIMEOUT_MS);
        return false;
    }

    private List<Frame> nextBatch() {
        List<Frame> batch = new ArrayList<>(2);
        synchronized (lock) {
            if (pong != null && !closed) {
                Frame answer = pong;
                pong = null;
                hold(answer);
                batch.add(answer);
            }
            for (int bytes = 0; !waiting.isEmpty() && bytes < WRITE_BYTES; ) {
                batch.add(waiting.remove());
                bytes += batch.getLast().payload.length;
            }
        }
        return batch;
    }

    /**
     * Writes short frames together and long ones in fragments, with pings in between. A ping that is sent only after a silence would wait
     * behind all buffered data, whereas these are answered as fast as the peer reads.
     */
    private void write(List<Frame> frames, OutputStream out) throws IOException {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream(SHORT_WRITE_BYTES);
        for (Frame frame : frames) {
            int at = 0;
            do {
                if (bytesSincePing >= FRAGMENT_BYTES && frame.opcode != FrameEncoder.CLOSE) {
                    bytesSincePing = 0;
                    append(buffer, FrameEncoder.PING, true, NOTHING, 0, 0);
                    buffer.writeTo(out);
                    buffer.reset();
                }
                int length = Math.min(FRAGMENT_BYTES, frame.payload.length - at);
                int opcode = at == 0 ? frame.opcode : FrameEncoder.CONTINUATION;
                append(buffer, opcode, at + length == frame.payload.length, frame.payload, at, length);
                at += length;
                bytesSincePing += length;
            } while (at < frame.payload.length);
        }
        buffer.writeTo(out);
    }

    private void append(ByteArrayOutputStream buffer, int opcode, boolean last, byte[] payload, int at, int length) {
        if (masks == null) {
            buffer.writeBytes(FrameEncoder.head(opcode, length, last));
            buffer.write(payload, at, length);
        } else {
            int mask = masks.nextInt();
            byte[] masked = Arrays.copyOfRange(payload, at, at + length);
            FrameEncoder.xor(ByteBuffer.wrap(masked), mask);
            buffer.writeBytes(FrameEncoder.maskedHead(opcode, length, last, mask));
            buffer.writeBytes(masked);
        }
    }

    /** Gives the writer a moment to send the last frames, and closes the socket. */
    @Override
    public void close() {
        boolean flushes;
        synchronized (lock) {
            flushes = started && !closed;
        }
        try {
            if (flushes) {
                var unused = outputEnded.await(FLUSH_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        abort();
    }

    private void abort() {
        budget.remove(this);
        synchronized (lock) {
            closed = true;
            waiting.forEach(this::release);
            waiting.clear();
        }
        outputEnded.countDown();
        try {
            transport.close();
        } catch (IOException ignored) {
            // The socket is unusable in any case.
        }
    }
}
