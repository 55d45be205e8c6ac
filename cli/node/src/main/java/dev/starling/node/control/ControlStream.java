package dev.starling.node.control;

import dev.starling.node.control.ControlFrame.Message;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stream that another process carries with a {@link StreamBridge}. A half-close and an orderly close are messages. A connection that
 * ends without them is a reset, so a killed process never looks like a complete exchange.
 */
public final class ControlStream implements Stream {
    static final String END = "end";
    static final String CLOSE = "close";
    static final String FINISHED = "finished";
    static final String PROBE = "probe";

    private final ControlChannel channel;
    private final String protocol;
    private final Consumer<Message> events;
    private final AtomicBoolean writeClosed = new AtomicBoolean();
    private final AtomicBoolean readClosed = new AtomicBoolean();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private volatile Duration timeout = Duration.ZERO;
    private volatile @Nullable PeerException failure;
    private volatile CompletableFuture<Boolean> lastWrite = CompletableFuture.completedFuture(true);

    /** Guards the following fields. */
    private final ReentrantLock reading = new ReentrantLock();

    private ByteBuffer unread = ByteBuffer.allocate(0);
    private @Nullable CompletableFuture<ControlFrame> nextFrame;
    private boolean ended;
    private boolean finished;

    /** @param events receives the messages that do not belong to the stream itself, on the reading thread */
    public ControlStream(ControlChannel channel, String protocol, Consumer<Message> events) {
        this.channel = channel;
        this.protocol = protocol;
        this.events = events;
    }

    @Override
    public String protocol() {
        return protocol;
    }

    @Override
    public Connection connection() {
        throw new PeerException(
                PeerException.Code.UNSUPPORTED, "the connection of this stream belongs to another process");
    }

    // ---- reading

    @Override
    public int read(byte[] into, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, into.length);
        requireReadable();
        reading.lock();
        try {
            while (length > 0 && !unread.hasRemaining()) {
                if (ended) {
                    return -1;
                }
                advance(timeout);
            }
            int count = Math.min(length, unread.remaining());
            unread.get(into, offset, count);
            return count;
        } finally {
            reading.unlock();
        }
    }

    private void requireReadable() {
        requireIntact();
        if (readClosed.get()) {
            throw new PeerException(PeerException.Code.CLOSED, "the stream is closed for reading");
        }
    }

    private void requireIntact() {
        PeerException failed = failure;
        if (failed != null) {
            throw new PeerException(failed.code(), String.valueOf(failed.getMessage()), failed);
        }
    }

    /** Handles the next frame. */
    private void advance(Duration limit) {
        CompletableFuture<ControlFrame> pending = nextFrame;
        ControlFrame frame;
        if (pending == null && limit.isZero()) {
            frame = receive();
        } else {
            // A blocking socket has no timeout, so another thread waits, and its frame is kept for the next call.
            if (pending == null) {
                pending = receiveInBackground();
                nextFrame = pending;
            }
            frame = await(pending, limit, "read");
            nextFrame = null;
        }
        switch (frame) {
            case ControlFrame.Data data -> unread = ByteBuffer.wrap(data.bytes());
            case Message message when message.is(END) -> ended = true;
            case Message message when message.is(FINISHED) -> finished = true;
            case Message message when message.is(PROBE) -> {}
            case Message message -> events.accept(message);
        }
    }

    private ControlFrame receive() {
        ControlFrame frame;
        try {
            frame = channel.receive();
        } catch (PeerException e) {
            throw fail(closing.get() ? new PeerException(PeerException.Code.CLOSED, "the stream is closed") : lost(e));
        }
        try {
            return frame instanceof Message message ? message.requireSuccess() : frame;
        } catch (PeerException e) {
            throw fail(e);
        }
    }

    private CompletableFuture<ControlFrame> receiveInBackground() {
        CompletableFuture<ControlFrame> frame = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                frame.complete(receive());
            } catch (PeerException e) {
                frame.completeExceptionally(e);
            }
        });
        return frame;
    }

    private static <T> T await(CompletableFuture<T> result, Duration limit, String operation) {
        try {
            return limit.isZero()
                    ? result.get()
                    : result.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new PeerException(
                    PeerException.Code.TIMEOUT,
                    "the stream's " + operation + " made no progress for " + limit.toMillis() + " ms",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PeerException(
                    PeerException.Code.INTERRUPTED, "the stream's " + operation + " was interrupted", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof PeerException cause
                    ? new PeerException(cause.code(), String.valueOf(cause.getMessage()), cause)
                    : new IllegalStateException(e);
        }
    }

    @Override
    public byte[] read() {
        byte[] block = new byte[ControlChannel.DATA_BYTES_MAX];
        return Arrays.copyOf(block, Math.max(0, read(block, 0, block.length)));
    }

    @Override
    public byte[] readExactly(int length) {
        byte[] all = new byte[length];
        for (int filled = 0; filled < length; ) {
            int count = read(all, filled, length - filled);
            if (count < 0) {
                throw new PeerException(
                        PeerException.Code.RESET, "the stream has ended after " + filled + " of " + length + " bytes");
            }
            filled += count;
        }
        return all;
    }

    @Override
    public byte[] readAll(int max) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part = read(); part.length > 0; part = read()) {
            if (part.length > max - all.size()) {
                throw new PeerException(PeerException.Code.TOO_LARGE, "the stream has more than " + max + " bytes");
            }
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    /** Blocks until both directions have ended and the remote peer has all data, or throws the stream's failure. Unread data is discarded. */
    public void awaitFinished() {
        reading.lock();
        try {
            while (!finished) {
                advance(Duration.ZERO);
            }
        } finally {
            reading.unlock();
        }
    }

    // ---- writing

    @Override
    public void write(byte[] from, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, from.length);
        for (int done = 0; done < length; done += ControlChannel.DATA_BYTES_MAX) {
            requireIntact();
            if (writeClosed.get()) {
                throw new PeerException(PeerException.Code.CLOSED, "the stream is closed for writing");
            }
            int count = Math.min(length - done, ControlChannel.DATA_BYTES_MAX);
            Duration limit = timeout;
            await(lastWrite, limit, "write");
            if (limit.isZero()) {
                send(from, offset + done, count);
            } else {
                byte[] copy = Arrays.copyOfRange(from, offset + done, offset + done + count);
                lastWrite = channel.inBackground(() -> send(copy, 0, count));
            }
        }
    }

    private void send(byte[] from, int offset, int length) {
        try {
            channel.send(from, offset, length);
        } catch (PeerException e) {
            // The reader still gets the data that has arrived, and then the cause.
            requireIntact();
            throw new PeerException(PeerException.Code.RESET, "the stream for " + protocol + " was reset", e);
        }
    }

    // ---- ending

    private static PeerException lost(PeerException cause) {
        return new PeerException(
                PeerException.Code.RESET,
                "the starling process on this machine that carried the connection has ended",
                cause);
    }

    private synchronized PeerException fail(PeerException cause) {
        PeerException first = Objects.requireNonNullElse(failure, cause);
        failure = first;
        release();
        return first;
    }

    private void release() {
        channel.close();
        released.complete(true);
    }

    /** Returns a result that completes when the other process has been given all that this side will send. */
    public CompletableFuture<Boolean> released() {
        return released;
    }

    /** Returns whether {@link #close} has been called. */
    public boolean isClosing() {
        return closing.get();
    }

    @Override
    public void closeWrite() {
        if (writeClosed.compareAndSet(false, true)) {
            channel.post(Message.of(END));
        }
    }

    @Override
    public void closeRead() {
        if (readClosed.compareAndSet(false, true)) {
            Thread.startVirtualThread(() -> {
                try {
                    awaitFinished();
                } catch (PeerException reportedToTheWriter) {
                    // The failure is stored.
                }
            });
        }
    }

    @Override
    public void reset() {
        fail(new PeerException(PeerException.Code.RESET, "the stream for " + protocol + " was reset by this side"));
    }

    @Override
    public void close() {
        if (closing.compareAndSet(false, true)) {
            writeClosed.set(true);
            closeRead();
            var _ = channel.inBackground(() -> {
                try {
                    channel.send(Message.of(CLOSE));
                } finally {
                    release();
                }
            });
        }
    }

    @Override
    public void timeout(Duration each) {
        timeout = each;
    }

    @Override
    public InputStream input() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                try {
                    return ControlStream.this.read(into, offset, length);
                } catch (PeerException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }

            @Override
            public void close() {
                closeRead();
            }
        };
    }

    @Override
    public OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] from, int offset, int length) throws IOException {
                try {
                    ControlStream.this.write(from, offset, length);
                } catch (PeerException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }

            @Override
            public void close() {
                closeWrite();
            }
        };
    }
}
