package dev.starling.http;

import dev.starling.internal.host.spi.InternalStream;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A body that is being sent. One thread may write at a time.
 *
 * <p>{@link #close} only refuses further writes, and {@link #finish} marks the end. A try-with-resources statement also
 * closes the stream after an exception, and that must not make a partial body look complete.
 */
final class BodyOutput extends OutputStream {
    private static final int CHUNK_BYTES_MAX = 64 << 10;
    private static final byte[] CR_LF = {'\r', '\n'};

    private final Stream stream;
    private final Framing framing;
    private final boolean discard;
    private volatile long written;
    private volatile boolean closed;
    private volatile @Nullable PeerException failure;

    /** @param discard whether the message has no body on the wire, like the response to HEAD */
    BodyOutput(Stream stream, Framing framing, boolean discard) {
        this.stream = stream;
        this.framing = framing;
        this.discard = discard;
        InternalStream.of(stream).outgoing().setUnfinished(!discard && framing.kind() != Framing.Kind.LENGTH);
    }

    /** Returns the failure of the stream, as opposed to a mistake of the application. */
    Optional<PeerException> failure() {
        return Optional.ofNullable(failure);
    }

    /** Returns whether the receiver has been sent everything that the head has announced. */
    boolean isComplete() {
        return discard || (framing.kind() == Framing.Kind.LENGTH && written == framing.length());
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
        if (discard) {
            return;
        }
        long before = written;
        if (framing.kind() == Framing.Kind.LENGTH && length > framing.length() - before) {
            throw new IOException("the HTTP body is longer than its declared length of " + framing.length() + " bytes");
        }
        try {
            send(from, offset, length);
        } catch (PeerException e) {
            failure = e;
            closed = true;
            throw new IOException(e.getMessage(), e);
        }
        written = before + length;
    }

    private void send(byte[] from, int offset, int length) {
        int end = offset + length;
        for (int at = offset; at < end; ) {
            int count = Math.min(CHUNK_BYTES_MAX, end - at);
            if (framing.kind() == Framing.Kind.CHUNKED) {
                writeChunk(from, at, count);
            } else {
                stream.write(from, at, count);
            }
            at += count;
        }
    }

    private void writeChunk(byte[] from, int offset, int length) {
        ByteArrayOutputStream chunk = new ByteArrayOutputStream(length + 16);
        chunk.writeBytes(Integer.toHexString(length).getBytes(StandardCharsets.US_ASCII));
        chunk.writeBytes(CR_LF);
        chunk.write(from, offset, length);
        chunk.writeBytes(CR_LF);
        stream.write(chunk.toByteArray());
    }

    @Override
    public void close() {
        closed = true;
    }

    /**
     * Ends the body after the application has returned normally.
     *
     * @throws PeerException if this or an earlier write has failed
     * @throws IOException if the body is shorter than its declared length
     */
    void finish() throws IOException {
        closed = true;
        PeerException earlier = failure;
        if (earlier != null) {
            throw earlier;
        }
        if (isComplete()) {
            return;
        }
        InternalStream.of(stream).outgoing().setUnfinished(false);
        switch (framing.kind()) {
            case LENGTH ->
                throw new IOException(
                        "the HTTP body ended after " + written + " of its declared " + framing.length() + " bytes");
            case CHUNKED -> writeChunk(CR_LF, 0, 0);
            case END_OF_STREAM -> stream.closeWrite();
        }
    }
}
