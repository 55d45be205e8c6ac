package dev.starling.internal.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.quic.stream.QuicStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/** An application that sends a known pattern on each stream of one connection, and verifies what it receives. */
final class Workload {
    private static final int PERIOD = 65_521;
    private static final byte[] PATTERN = new byte[2 * PERIOD];

    static {
        new SplittableRandom(5).nextBytes(PATTERN);
        System.arraycopy(PATTERN, 0, PATTERN, PERIOD, PERIOD);
    }

    /** Selects the streams that this side aborts once it has sent some data. */
    Predicate<QuicStream> aborts = stream -> false;

    int toOpen;
    int completed;
    int aborted;
    long receivedBytes;

    private final Node node;
    private final LongUnaryOperator sendSizes;
    private final LongUnaryOperator receiveSizes;
    private final Map<QuicStream, Progress> streams = new HashMap<>();

    private static final class Progress {
        long written;
        long read;
        long raisedAt;
    }

    Workload(Node node, LongUnaryOperator sendSizes, LongUnaryOperator receiveSizes) {
        this.node = node;
        this.sendSizes = sendSizes;
        this.receiveSizes = receiveSizes;
        node.application = this::advance;
    }

    /** Starts a download on an established connection, and returns the client's side. */
    static Workload download(Network network, long bytes) {
        Workload source = new Workload(network.server, id -> bytes, id -> 0);
        source.toOpen = 1;
        source.advance(network.server.connection);
        return new Workload(network.client, id -> 0, id -> bytes);
    }

    /** Starts an upload on an established connection, and returns the server's side. */
    static Workload upload(Network network, long bytes) {
        Workload source = new Workload(network.client, id -> bytes, id -> 0);
        source.toOpen = 1;
        source.advance(network.client.connection);
        return new Workload(network.server, id -> 0, id -> bytes);
    }

    private void advance(QuicConnection connection) {
        QuicStream stream;
        while (toOpen > 0 && (stream = connection.openStream(100)) != null) {
            toOpen--;
            advance(stream);
        }
        while ((stream = connection.pollStream()) != null) {
            advance(stream);
        }
    }

    private void advance(QuicStream stream) {
        Progress progress = streams.computeIfAbsent(stream, absent -> new Progress());
        read(stream, progress);
        long size = sendSizes.applyAsLong(stream.id());
        while (progress.written < size && stream.out.writableBytes() > 0) {
            int length = (int) Math.min(size - progress.written, Math.min(PERIOD, stream.out.writableBytes()));
            stream.out.write(pattern(stream, progress.written, length));
            progress.written += length;
        }
        // Every third stream sends its FIN apart from its data.
        if (stream.id() % 3 == 0 ? stream.out.sentBytes() == size : progress.written == size) {
            stream.out.finish();
        }
        if (stream.in.resetCode() == 7
                || stream.out.stopCode() == 7
                || (aborts.test(stream) && stream.out.sentBytes() > 0)) {
            aborted++;
            stream.out.reset(7);
            stream.close(7);
        } else if (stream.in.isFinished() && stream.out.isFinished()) {
            assertThat(progress.read).isEqualTo(receiveSizes.applyAsLong(stream.id()));
            completed++;
            stream.close(0);
        }
    }

    private void read(QuicStream stream, Progress progress) {
        for (ByteBuffer data = stream.in.read(); data != null; data = stream.in.read()) {
            if (!data.equals(pattern(stream, progress.read, data.remaining()))) {
                throw new AssertionError("stream " + stream.id() + " has wrong data at " + progress.read);
            }
            progress.read += data.remaining();
            receivedBytes += data.remaining();
        }
        int window = node.endpoint.config.streams.streamBytes();
        if (progress.read - progress.raisedAt > window / 2) {
            progress.raisedAt = progress.read;
            stream.in.raiseLimit(progress.read + window);
        }
    }

    private static ByteBuffer pattern(QuicStream stream, long offset, int length) {
        return ByteBuffer.wrap(PATTERN, (int) ((offset + stream.id()) % PERIOD), length);
    }
}
