package dev.starling.http;

import dev.starling.internal.core.http.BodyInput;
import dev.starling.peer.PeerException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A received body as an application sees it: each failure has a {@link PeerException}, and every later read fails again. One thread may
 * read at a time, and any thread may close it.
 */
final class ReceivedBody extends InputStream {
    private final BodyInput body;
    private final Runnable onClose;
    private volatile boolean complete;
    private volatile boolean closed;
    private volatile @Nullable PeerException failure;

    ReceivedBody(BodyInput body, Runnable onClose) {
        this.body = body;
        this.onClose = onClose;
        complete = body.isComplete();
    }

    boolean isComplete() {
        return complete;
    }

    Optional<PeerException> failure() {
        return Optional.ofNullable(failure);
    }

    /** Reads the rest of the body, and throws {@link PeerException} instead of {@link IOException}. */
    byte[] readRest() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] part = new byte[8192];
        for (int count = next(part, 0, part.length); count >= 0; count = next(part, 0, part.length)) {
            all.write(part, 0, count);
        }
        return all.toByteArray();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        try {
            return length == 0 ? 0 : next(into, offset, length);
        } catch (PeerException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private int next(byte[] into, int offset, int length) {
        PeerException earlier = failure;
        if (earlier != null) {
            throw new PeerException(earlier.code(), String.valueOf(earlier.getMessage()), earlier);
        }
        if (closed && !complete) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the HTTP body was closed before its end, so the rest cannot be read");
        }
        try {
            int count = body.read(into, offset, length);
            complete = body.isComplete();
            return count;
        } catch (IOException e) {
            throw fail(StreamWire.failure(e));
        } catch (PeerException e) {
            throw fail(e);
        }
    }

    private PeerException fail(PeerException cause) {
        failure = cause;
        return cause;
    }

    @Override
    public void close() {
        closed = true;
        onClose.run();
    }
}
