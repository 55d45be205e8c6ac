package dev.starling.node.control;

import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.store.disk.SocketPaths;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * One connection to a {@link ControlSocket}. A frame is a type byte, a 32-bit length and the content. One thread may receive while any
 * number send. Methods throw {@link PeerException} with {@code CLOSED} once either process has closed the connection or has ended.
 */
public final class ControlChannel implements AutoCloseable {
    /** The size of the largest data frame. */
    public static final int DATA_BYTES_MAX = 64 << 10;

    private static final int MESSAGE_BYTES_MAX = 4 << 20;
    private static final int HEADER_BYTES = 5;
    private static final byte DATA = 0;
    private static final byte MESSAGE = 1;
    private static final int VERB_FIELD = 1;
    private static final int ARGUMENT_FIELD = 2;
    private static final int QUEUED_MAX = 1024;

    private final SocketChannel socket;
    private final ReentrantLock writing = new ReentrantLock();
    private final ByteBuffer receivedHeader = ByteBuffer.allocate(HEADER_BYTES);
    /** The pending background writes, of which the first is running. It is its own lock. */
    private final Queue<Runnable> queued = new ArrayDeque<>();

    ControlChannel(SocketChannel socket) {
        this.socket = socket;
    }

    /**
     * Connects without waiting for the other process.
     *
     * @throws PeerException with {@code CLOSED} if nothing listens there, or if the listener has stopped accepting
     */
    public static ControlChannel connect(Path file) {
        try {
            SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                // A blocking connect would wait for ever at a suspended process whose backlog is full.
                socket.configureBlocking(false);
                SocketPaths.use(file, socket::connect);
                socket.configureBlocking(true);
                socket.finishConnect();
                return new ControlChannel(socket);
            } catch (IOException e) {
                socket.close();
                throw e;
            }
        } catch (IOException e) {
            throw new PeerException(PeerException.Code.CLOSED, "cannot connect to " + file + ": " + e.getMessage(), e);
        }
    }

    /** Returns whether {@link #connect} has failed because the socket's process has ended, and not because it has stopped accepting. */
    public static boolean isAbandoned(PeerException failure) {
        return failure.getCause() instanceof ConnectException;
    }

    /**
     * Sends a request and blocks until the response arrives.
     *
     * @param response the verb of the response
     * @param events receives the messages that arrive before it
     * @throws PeerException as the other process has reported it, or with {@code TIMEOUT}, which closes this channel
     */
    public Message request(Message request, String response, Consumer<Message> events, Duration timeout) {
        CountDownLatch answered = new CountDownLatch(1);
        CompletableFuture<Boolean> expired = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            if (!await(answered, timeout) && expired.complete(true)) {
                close();
            }
        });
        try {
            send(request);
            while (true) {
                Message message = receiveMessage().requireSuccess();
                if (message.is(response)) {
                    return message;
                }
                events.accept(message);
            }
        } catch (PeerException e) {
            throw expired.isDone()
                    ? new PeerException(PeerException.Code.TIMEOUT, "the other starling process does not answer", e)
                    : e;
        } finally {
            answered.countDown();
        }
    }

    private static boolean await(CountDownLatch latch, Duration timeout) {
        try {
            return latch.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            return false;
        }
    }

    /** Sends a message, and blocks while the other process does not read. */
    public void send(Message message) {
        ProtoWriter fields = new ProtoWriter().text(VERB_FIELD, message.verb());
        message.arguments().forEach(argument -> fields.text(ARGUMENT_FIELD, argument));
        write(MESSAGE, ByteBuffer.wrap(fields.toArray()));
    }

    /** Sends 1 to {@link #DATA_BYTES_MAX} bytes of a stream, and blocks while the other process does not read. */
    public void send(byte[] data, int offset, int length) {
        write(DATA, ByteBuffer.wrap(data, offset, length));
    }

    private void write(byte type, ByteBuffer content) {
        ByteBuffer[] frame = {
            ByteBuffer.allocate(HEADER_BYTES)
                    .put(type)
                    .putInt(content.remaining())
                    .flip(),
            content
        };
        writing.lock();
        try {
            while (frame[0].hasRemaining() || content.hasRemaining()) {
                socket.write(frame);
            }
        } catch (IOException e) {
            throw closed(e);
        } finally {
            writing.unlock();
        }
    }

    /** Sends a message in the background. Returns false, and drops it, if too many are waiting. */
    public boolean post(Message message) {
        return !inBackground(() -> send(message)).isCancelled();
    }

    /** Runs a write after the earlier background writes. The result is cancelled if too many are waiting. */
    CompletableFuture<Boolean> inBackground(Runnable write) {
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        synchronized (queued) {
            if (queued.size() >= QUEUED_MAX) {
                written.cancel(false);
                return written;
            }
            queued.add(() -> {
                try {
                    write.run();
                    written.complete(true);
                } catch (PeerException e) {
                    written.completeExceptionally(e);
                }
            });
            if (queued.size() == 1) {
                Thread.startVirtualThread(this::drain);
            }
        }
        return written;
    }

    private void drain() {
        Runnable next;
        synchronized (queued) {
            next = queued.peek();
        }
        while (next != null) {
            next.run();
            synchronized (queued) {
                queued.remove();
                next = queued.peek();
            }
        }
    }

    /** Blocks until a frame arrives. */
    public ControlFrame receive() {
        fill(receivedHeader.clear());
        byte type = receivedHeader.get(0);
        int length = receivedHeader.getInt(1);
        if ((type != DATA && type != MESSAGE)
                || length <= 0
                || length > (type == DATA ? DATA_BYTES_MAX : MESSAGE_BYTES_MAX)) {
            throw incompatible("a frame has the type " + type + " and the length " + length);
        }
        byte[] content = new byte[length];
        fill(ByteBuffer.wrap(content));
        return type == DATA ? new ControlFrame.Data(content) : decode(content);
    }

    /** Blocks until a frame arrives, which must be a message. */
    public Message receiveMessage() {
        if (receive() instanceof Message message) {
            return message;
        }
        throw incompatible("data has arrived outside a stream");
    }

    private void fill(ByteBuffer buffer) {
        try {
            while (buffer.hasRemaining()) {
                if (socket.read(buffer) < 0) {
                    throw new IOException("end of the connection");
                }
            }
        } catch (IOException e) {
            throw closed(e);
        }
    }

    private static Message decode(byte[] content) {
        String verb = "";
        List<String> arguments = new ArrayList<>();
        try {
            ProtoReader fields = ProtoReader.of(content);
            while (fields.next()) {
                switch (fields.field()) {
                    case VERB_FIELD -> verb = fields.text(MESSAGE_BYTES_MAX);
                    case ARGUMENT_FIELD -> arguments.add(fields.text(MESSAGE_BYTES_MAX));
                    default -> fields.skip();
                }
            }
        } catch (IllegalArgumentException e) {
            throw incompatible("a message is malformed");
        }
        return new Message(verb, List.copyOf(arguments));
    }

    private static PeerException closed(IOException cause) {
        return new PeerException(
                PeerException.Code.CLOSED,
                "the other starling process on this machine has ended the connection",
                cause);
    }

    /** Returns the error for input that this release does not understand. */
    public static PeerException incompatible(String problem) {
        return new PeerException(
                PeerException.Code.PROTOCOL,
                "two starling processes on this machine do not understand each other (" + problem
                        + "); after an upgrade, restart the one that is still running");
    }

    public boolean isOpen() {
        return socket.isOpen();
    }

    /** Closes the connection at once, and ends the calls that are blocked on it. */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // The descriptor is released in any case.
        }
    }
}
