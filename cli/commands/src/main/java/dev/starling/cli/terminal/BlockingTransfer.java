package dev.starling.cli.terminal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes one direction of a channel behave like a file stream: it waits until it is ready, and ignores interrupts. Thread-safe. */
final class BlockingTransfer {
    /** A channel copies through a direct buffer of the transfer's size, which each thread retains. */
    private static final int BYTES_MAX = 256 << 10;

    /** The read or write method of a channel. */
    interface Operation {
        int apply(ByteBuffer data) throws IOException;
    }

    /**
     * These threads block for virtual ones. The JDK cannot wake a virtual thread that waits in a file channel, so the thread that interrupts it
     * would hang until the pipe moves, and the command would not end on a signal.
     */
    private static final class PlatformThreads {
        static final Executor POOL = Executors.newCachedThreadPool(
                Thread.ofPlatform().name("starling-standard-stream").daemon().factory());
    }

    private final Supplier<Operation> open;
    private final Runnable awaitReady;
    private volatile @Nullable Operation operation;

    /** @param open returns a new channel's operation, at first and after an interrupt has closed the previous channel */
    BlockingTransfer(Supplier<Operation> open, Runnable awaitReady) {
        this.open = open;
        this.awaitReady = awaitReady;
    }

    /** Transfers at least one byte and returns their number, or -1 at the end of the input. It may lower the buffer's limit. */
    int some(ByteBuffer data) throws IOException {
        if (!Thread.currentThread().isVirtual()) {
            return transfer(data);
        }
        try {
            return CompletableFuture.supplyAsync(() -> transferUnchecked(data), PlatformThreads.POOL)
                    .join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof UncheckedIOException io ? io.getCause() : new IOException(failed);
        }
    }

    private int transferUnchecked(ByteBuffer data) {
        try {
            return transfer(data);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private int transfer(ByteBuffer data) throws IOException {
        int start = data.position();
        data.limit(start + Math.min(BYTES_MAX, data.remaining()));
        boolean interrupted = false;
        try {
            while (data.position() == start) {
                interrupted |= Thread.interrupted();
                if (attempt(data) < 0) {
                    return -1;
                }
            }
            return data.position() - start;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private int attempt(ByteBuffer data) throws IOException {
        Operation current = operation;
        if (current == null) {
            current = open.get();
            operation = current;
        }
        try {
            int count = current.apply(data);
            if (count == 0) {
                awaitReady.run();
            }
            return count;
        } catch (ClosedChannelException byInterrupt) {
            // The buffer's position still shows what was transferred.
            operation = null;
            return 0;
        }
    }
}
