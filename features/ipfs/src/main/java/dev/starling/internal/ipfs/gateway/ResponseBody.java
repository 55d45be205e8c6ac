package dev.starling.internal.ipfs.gateway;

import dev.starling.internal.http.HttpExchange;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A body that holds back the head of its response until its buffer is full. Content that cannot be fetched at all thus gets an error status,
 * and a short response leaves in one write. Large writes bypass the buffer.
 */
final class ResponseBody extends OutputStream {
    static final long UNKNOWN_LENGTH = -1;

    private static final int BUFFER_BYTES = 32 << 10;

    private final HttpExchange exchange;
    private final int status;
    private final Map<String, String> headers;
    private final long length;
    private final Consumer<byte[]> labeller;
    private final byte[] buffer;
    private boolean overlapped;
    private int buffered;
    private @Nullable OutputStream out;

    /**
     * Creates a body.
     *
     * @param labeller is given the first bytes just before the head is sent, and may still change the headers
     */
    ResponseBody(
            HttpExchange exchange, int status, Map<String, String> headers, long length, Consumer<byte[]> labeller) {
        this.exchange = exchange;
        this.status = status;
        this.headers = headers;
        this.length = length;
        this.labeller = labeller;
        buffer = new byte[length == UNKNOWN_LENGTH ? BUFFER_BYTES : (int) Math.min(length, BUFFER_BYTES)];
    }

    /** Lets the writer prepare a block while the previous one is being sent; see {@link WriteBehind}. */
    void overlapWrites() {
        overlapped = true;
    }

    boolean hasBegun() {
        return out != null;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        int taken =
                out != null && buffered == 0 && count >= buffer.length ? 0 : Math.min(count, buffer.length - buffered);
        System.arraycopy(bytes, offset, buffer, buffered, taken);
        buffered += taken;
        int rest = count - taken;
        if (rest >= buffer.length && rest > 0) {
            drain().write(bytes, offset + taken, rest);
        } else if (rest > 0) {
            drain();
            System.arraycopy(bytes, offset + taken, buffer, 0, rest);
            buffered = rest;
        }
    }

    /** Sends the head if it has not been sent, and the buffer. */
    private OutputStream drain() throws IOException {
        if (out == null) {
            labeller.accept(Arrays.copyOf(buffer, Math.min(buffered, ContentTypes.SNIFFED_BYTES_MAX)));
            if (length == UNKNOWN_LENGTH) {
                out = exchange.respondChunked(headers);
            } else {
                out = exchange.respond(status, headers, length, Arrays.copyOf(buffer, buffered));
                buffered = 0;
            }
            out = overlapped ? new WriteBehind(out) : out;
        }
        if (buffered > 0) {
            out.write(buffer, 0, buffered);
            buffered = 0;
        }
        return out;
    }

    @Override
    public void flush() throws IOException {
        drain().flush();
    }

    /** Marks the body as complete. It is not {@link #close}, because it must not happen after a failure. */
    void finish() throws IOException {
        if (out == null && length == buffered) {
            labeller.accept(buffer);
            exchange.respond(status, headers, buffer);
        } else {
            drain().close();
        }
    }
}
