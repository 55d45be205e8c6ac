package dev.starling.internal.http;

import dev.starling.internal.core.http.Input;
import dev.starling.internal.core.retry.Timeouts;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * What a server sends to a client's socket. The timeout applies to each read, and twice the timeout to all of them, so that a server
 * cannot hold the caller by trickling. The timeout stays set on the socket. Not thread-safe.
 */
public final class SocketInput implements Input {
    private final Socket socket;
    private final Duration timeout;
    private final ByteBuffer buffer;
    private long deadlineNs;

    SocketInput(Socket socket, Duration timeout, int bufferBytes) throws IOException {
        this.socket = socket;
        this.timeout = timeout;
        buffer = ByteBuffer.allocate(bufferBytes).limit(0);
        socket.setSoTimeout((int) timeout.toMillis());
        restartDeadline();
    }

    /** Returns an input that reads byte by byte, so that whatever follows a head stays in the socket for another protocol. */
    public static SocketInput unbuffered(Socket socket, Duration timeout) throws IOException {
        return new SocketInput(socket, timeout, 1);
    }

    void restartDeadline() {
        deadlineNs = System.nanoTime() + 2 * timeout.toNanos();
    }

    void extendDeadline(long ns) {
        deadlineNs += ns;
    }

    /** Makes a read fail as soon as it would need the socket. */
    void expireDeadline() {
        deadlineNs = System.nanoTime();
    }

    boolean hasBuffered() {
        return buffer.hasRemaining();
    }

    @Override
    public ByteBuffer buffer() throws IOException {
        if (buffer.hasRemaining()) {
            return buffer;
        }
        if (System.nanoTime() - deadlineNs >= 0) {
            throw new SocketTimeoutException("it answers too slowly");
        }
        try {
            int count = socket.getInputStream().read(buffer.array());
            return buffer.clear().limit(Math.max(0, count));
        } catch (SocketTimeoutException e) {
            throw new SocketTimeoutException("no answer within " + Timeouts.text(timeout));
        }
    }
}
