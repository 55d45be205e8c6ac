package dev.starling.programs.jobs;

import dev.starling.internal.host.MessageQueue;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the frames of one stream, each with a big-endian u32 length prefix. Writes are queued for a separate
 * thread, and the caller reads.
 */
final class WorkStream implements AutoCloseable {
    /** The capacity of the write queue. A peer that lets it overflow is disconnected. */
    private static final int WAITING_MAX = 50_000;

    /** A queued frame, which is built when its turn comes. A null frame is skipped. */
    private record QueuedFrame(Supplier<@Nullable WorkFrame> frame, Runnable written) {}

    private final Stream stream;
    private final MessageQueue<QueuedFrame> waiting;

    /** Starts the writer thread. */
    WorkStream(ProtocolHost host, Stream stream) {
        this.stream = stream;
        waiting = new MessageQueue<>(host);
        host.spawn("work with " + stream.connection().remote(), this::write);
    }

    void send(WorkFrame frame) {
        send(frame, () -> {});
    }

    /** Queues a frame, and runs a callback when it has been written. */
    void send(WorkFrame frame, Runnable written) {
        put(new QueuedFrame(() -> frame, written));
    }

    /**
     * Queues a frame that is built when its turn comes, so that inputs do not wait in memory. A null frame is skipped.
     */
    void sendLazily(Supplier<@Nullable WorkFrame> frame) {
        put(new QueuedFrame(frame, () -> {}));
    }

    private void put(QueuedFrame queued) {
        if (waiting.put(queued) > WAITING_MAX) {
            reset();
        }
    }

    private void write() {
        try (stream) {
            for (QueuedFrame next = waiting.nextOrNull(); next != null; next = waiting.nextOrNull()) {
                WorkFrame made = next.frame.get();
                if (made != null) {
                    byte[] frame = WorkCodec.encode(made);
                    stream.write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                            .putInt(frame.length)
                            .put(frame)
                            .array());
                }
                next.written.run();
            }
        } catch (PeerException gone) {
            // The reader gets the same error.
            waiting.close();
        }
    }

    /**
     * Blocks for the next frame. Returns null at the end of the stream.
     *
     * @throws IllegalArgumentException for a protocol violation
     * @throws PeerException if the stream fails
     */
    @Nullable
    WorkFrame read() {
        byte[] first = new byte[1];
        if (stream.read(first, 0, 1) < 0) {
            return null;
        }
        byte[] rest = stream.readExactly(3);
        long length = (first[0] & 0xffL) << 24 | (rest[0] & 0xff) << 16 | (rest[1] & 0xff) << 8 | (rest[2] & 0xff);
        if (length > WorkCodec.FRAME_MAX) {
            throw new IllegalArgumentException("a job protocol message has the invalid length of " + length + " bytes");
        }
        return WorkCodec.decode(stream.readExactly((int) length));
    }

    /** Closes the stream after the queued frames have been written. */
    @Override
    public void close() {
        waiting.close();
    }

    void reset() {
        waiting.close();
        stream.reset();
    }
}
