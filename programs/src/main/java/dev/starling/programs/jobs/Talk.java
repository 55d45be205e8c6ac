package dev.starling.programs.jobs;

import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.concurrent.MessageQueue;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Frames on one stream, each with its length before it (u32, big-endian): those to be written wait their turn, those that come are read by whoever asks. */
final class Talk implements AutoCloseable {
    /** Whoever does not read what he has asked for is no longer talked to. */
    private static final int WAITING_MAX = 50_000;

    /** A frame that is made when its turn has come; null says nothing. */
    private record Letter(Supplier<@Nullable WorkFrame> frame, Runnable written) {}

    private final Stream stream;
    private final MessageQueue<Letter> waiting;

    /** Writes from now on, on a thread of its own. */
    Talk(ProtocolHost host, Stream stream) {
        this.stream = stream;
        waiting = new MessageQueue<>(host);
        host.apart("work with " + stream.connection().remote(), this::write);
    }

    void say(WorkFrame frame) {
        say(frame, () -> {});
    }

    /** The same; tells when it is written. */
    void say(WorkFrame frame, Runnable written) {
        put(new Letter(() -> frame, written));
    }

    /** One that is made when its turn has come: inputs are not to wait in memory. Null says nothing. */
    void sayLater(Supplier<@Nullable WorkFrame> frame) {
        put(new Letter(frame, () -> {}));
    }

    private void put(Letter letter) {
        if (waiting.put(letter) > WAITING_MAX) {
            reset();
        }
    }

    private void write() {
        try (stream) {
            for (Letter next = waiting.nextOrNull(); next != null; next = waiting.nextOrNull()) {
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
            // Whoever reads is told.
            waiting.close();
        }
    }

    /**
     * Waits for the next frame; null at the end.
     *
     * @throws IllegalArgumentException for what no honest peer sends
     * @throws PeerException when the stream breaks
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
            throw new IllegalArgumentException("a frame of " + length + " bytes");
        }
        return WorkCodec.decode(stream.readExactly((int) length));
    }

    /** What is waiting still goes out. */
    @Override
    public void close() {
        waiting.close();
    }

    void reset() {
        waiting.close();
        stream.reset();
    }
}
