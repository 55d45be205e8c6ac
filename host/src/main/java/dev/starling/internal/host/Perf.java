package dev.starling.internal.host;

import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.World;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.LongConsumer;

/**
 * The libp2p perf protocol for measuring throughput (libp2p specs, perf/perf.md). The client sends the number of bytes
 * that it wants to download, uploads any amount, half-closes the stream and reads the response. Any client can make a
 * server send unlimited data, so enable the server only deliberately. All methods are thread-safe.
 */
public final class Perf {
    /** The protocol id. */
    public static final String PROTOCOL = "/perf/1.0.0";

    private static final int BLOCK_BYTES = 64 << 10;

    private Perf() {}

    /**
     * The measurements of one run. Instances are immutable and thread-safe.
     *
     * @param uploadBytes the number of payload bytes sent
     * @param downloadBytes the number of bytes received
     * @param connected the time from the call until the stream was open
     * @param firstByte the time from the call until the first byte arrived, or zero if nothing was downloaded
     * @param upload the time from the first byte sent until the server's first byte or end of stream arrived
     * @param download the time from the first byte received to the last
     * @param total the time from the call to the end of the run
     */
    public record Result(
            long uploadBytes,
            long downloadBytes,
            Duration connected,
            Duration firstByte,
            Duration upload,
            Duration download,
            Duration total) {}

    /** Returns the server's handler, for {@code peer.handle(Perf.PROTOCOL, Perf.server())}. */
    public static StreamHandler server() {
        return Perf::serve;
    }

    private static void serve(Stream stream) {
        long wanted = ByteBuffer.wrap(stream.readExactly(Long.BYTES)).getLong();
        byte[] block = new byte[BLOCK_BYTES];
        int bytes;
        do {
            bytes = stream.read(block, 0, block.length);
        } while (bytes >= 0);
        long left = wanted;
        while (left != 0) {
            // The count is unsigned, so a negative value stands for a practically unlimited amount.
            int next = left < 0 ? block.length : (int) Math.min(left, block.length);
            stream.write(block, 0, next);
            left -= next;
        }
        stream.closeWrite();
    }

    /**
     * Runs one measurement on a new stream and blocks until it is complete.
     *
     * @param world the world whose clock is used
     * @param progress receives the total bytes sent and received so far, on the calling thread, after each block of up
     *     to 64 KiB
     * @throws PeerException with {@code PROTOCOL} if the server does not support the protocol or returns the wrong
     *     number of bytes, or with the other codes of {@link Stream}
     * @throws IllegalArgumentException if a byte count is negative
     */
    public static Result run(
            World world, Connection connection, long uploadBytes, long downloadBytes, LongConsumer progress) {
        return run(world, connection, uploadBytes, downloadBytes, Duration.ZERO, progress);
    }

    /**
     * Runs one measurement like {@link #run(World, Connection, long, long, LongConsumer)}.
     *
     * @param timeout the limit for each read and write, as in {@link Stream#timeout}, or zero for no limit
     */
    public static Result run(
            World world,
            Connection connection,
            long uploadBytes,
            long downloadBytes,
            Duration timeout,
            LongConsumer progress) {
        if (uploadBytes < 0 || downloadBytes < 0) {
            throw new IllegalArgumentException(
                    "byte counts must not be negative: upload " + uploadBytes + ", download " + downloadBytes);
        }
        Duration began = world.elapsed();
        Stream stream = connection.open(PROTOCOL);
        try {
            stream.timeout(timeout);
            Duration open = world.elapsed();
            stream.write(ByteBuffer.allocate(Long.BYTES).putLong(downloadBytes).array());
            byte[] block = new byte[BLOCK_BYTES];
            long sent = 0;
            while (sent < uploadBytes) {
                int next = (int) Math.min(block.length, uploadBytes - sent);
                stream.write(block, 0, next);
                sent += next;
                progress.accept(sent);
            }
            stream.closeWrite();
            long got = Math.max(0, stream.read(block, 0, block.length));
            Duration first = world.elapsed();
            int bytes = got == 0 ? -1 : 0;
            while (bytes >= 0) {
                got += bytes;
                progress.accept(sent + got);
                bytes = stream.read(block, 0, block.length);
            }
            if (got != downloadBytes) {
                throw new PeerException(
                        PeerException.Code.PROTOCOL,
                        "the perf server sent " + got + " bytes instead of the requested " + downloadBytes
                                + ", so the measurement is invalid; run it again");
            }
            Duration end = world.elapsed();
            return new Result(
                    sent,
                    got,
                    open.minus(began),
                    got == 0 ? Duration.ZERO : first.minus(began),
                    first.minus(open),
                    got == 0 ? Duration.ZERO : end.minus(first),
                    end.minus(began));
        } catch (PeerException e) {
            stream.reset();
            throw e;
        }
    }
}
