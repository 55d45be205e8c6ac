package dev.starling.internal.ipfs.gateway;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Sends a large block on a second thread, while the caller reads and verifies the next one. The caller must not change a large array after
 * it has written it, which holds for all blocks. A failure is thrown by the following call.
 */
final class WriteBehind extends OutputStream {
    /** A smaller write is not worth waking a thread. */
    private static final int BYTES_MIN = 128 << 10;

    private final OutputStream out;
    private @Nullable FutureTask<Boolean> running;

    WriteBehind(OutputStream out) {
        this.out = out;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        flush();
        if (length < BYTES_MIN) {
            out.write(bytes, offset, length);
            return;
        }
        running = new FutureTask<>(() -> {
            out.write(bytes, offset, length);
            return true;
        });
        Thread.ofVirtual().name("ipfs gateway writer").start(running);
    }

    /** Waits until everything has been written. */
    @Override
    public void flush() throws IOException {
        try {
            if (running != null) {
                running.get();
                running = null;
            }
        } catch (ExecutionException e) {
            throw new IOException("the response could not be sent", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the response was interrupted");
        }
    }

    @Override
    public void close() throws IOException {
        flush();
        out.close();
    }
}
