package dev.starling.internal.host.http;

import dev.starling.internal.core.http.Framing;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A body that is being sent. One thread may write at a time.
 *
 * <p>{@link #close} only refuses further writes, and {@link #finish} marks the end. A try-with-resources statement also
 * closes the stream after an exception, and that must not make a partial body look complete.
 */
public final class BodyOutput extends OutputStream {
    /** Up to this size, copying data next to its framing costs less than a second write. */
    private static final int JOINED_BYTES_MAX = 64 << 10;

    private static final byte[] NOTHING = {};
    private static final byte[] CR_LF = {'\r', '\n'};

    private final Wire wire;
    private final Framing framing;
    private final boolean discard;
    private volatile long written;
    private volatile boolean closed;
    private volatile boolean finished;
    private volatile @Nullable PeerException failure;

    /** @param discard whether the message has no body on the wire, like the response to HEAD */
    public BodyOutput(Wire wire, Framing framing, boolean discard) {
        this.wire = wire;
        this.framing = framing;
        this.discard = discard;
        if (!discard && framing.kind() != Framing.Kind.LENGTH) {
            wire.setBodyUnfinished(framing, true);
        }
    }

    /** Returns the failure of a peer's stream, as opposed to a mistake of the application. */
    public Optional<PeerException> failure() {
        return Optional.ofNullable(failure);
    }

    /** Returns whether the receiver has been sent everything that the head has announced. */
    public boolean isComplete() {
        return discard || finished || (framing.kind() == Framing.Kind.LENGTH && written == framing.length());
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, from.length);
        if (closed) {
            throw new IOException("the HTTP body is closed");
        }
        if (discard || length == 0) {
            return;
        }
        long before = written;
        if (framing.kind() == Framing.Kind.LENGTH && length > framing.length() - before) {
            throw new IOException("the HTTP body is longer than its declared length of " + framing.length() + " bytes");
        }
        try {
            if (framing.kind() == Framing.Kind.CHUNKED) {
                writeChunk(from, offset, length);
            } else {
                wire.write(from, offset, length);
            }
        } catch (PeerException e) {
            failure = e;
            closed = true;
            throw new IOException(e.getMessage(), e);
        }
        written = before + length;
    }

    /** Sends the head, followed by the first bytes of a body of known length. */
    void begin(byte[] head, byte[] first) throws IOException {
        writeJoined(head, first, 0, discard ? 0 : first.length, NOTHING);
        written = first.length;
    }

    private void writeChunk(byte[] from, int offset, int length) throws IOException {
        byte[] size = (Integer.toHexString(length) + "\r\n").getBytes(StandardCharsets.US_ASCII);
        writeJoined(size, from, offset, length, CR_LF);
    }

    private void writeJoined(byte[] before, byte[] from, int offset, int length, byte[] after) throws IOException {
        if (length > JOINED_BYTES_MAX) {
            wire.write(before, 0, before.length);
            wire.write(from, offset, length);
            wire.write(after, 0, after.length);
        } else {
            byte[] joined = Arrays.copyOf(before, before.length + length + after.length);
            System.arraycopy(from, offset, joined, before.length, length);
            System.arraycopy(after, 0, joined, before.length + length, after.length);
            wire.write(joined, 0, joined.length);
        }
    }

    @Override
    public void close() {
        closed = true;
    }

    /**
     * Ends the body after the application has written all of it. This method is idempotent.
     *
     * @throws PeerException if this or an earlier write to a peer's stream has failed
     * @throws IOException if the body is shorter than its declared length
     */
    public void finish() throws IOException {
        closed = true;
        PeerException earlier = failure;
        if (earlier != null) {
            throw earlier;
        }
        if (isComplete()) {
            return;
        }
        if (framing.kind() == Framing.Kind.LENGTH) {
            throw new IOException(
                    "the HTTP body ended after " + written + " of its declared " + framing.length() + " bytes");
        }
        wire.setBodyUnfinished(framing, false);
        if (framing.kind() == Framing.Kind.CHUNKED) {
            writeChunk(NOTHING, 0, 0);
        }
        finished = true;
    }
}
