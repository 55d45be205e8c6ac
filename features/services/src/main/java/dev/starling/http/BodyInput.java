package dev.starling.http;

import dev.starling.peer.PeerException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A received body without its framing. After a failure, every read fails again. One thread may read at a time. */
final class BodyInput extends InputStream {
    private static final Pattern CHUNK_SIZE = Pattern.compile("(?s)([0-9A-Fa-f]{1,15})[ \t]*(;.*)?");
    private static final int CHUNK_LINE_CHARS_MAX = 1024;
    private static final int TRAILER_CHARS_MAX = 16 << 10;

    private final MessageReader reader;
    private final Framing.Kind kind;
    private final long bytesMax;
    private final Runnable onClose;
    /** The bytes that are left of the body, or of the current chunk. */
    private long left;

    private long total;
    private volatile boolean complete;
    private volatile boolean closed;
    private volatile @Nullable PeerException failure;

    /** @throws PeerException with {@code TOO_LARGE} if the declared length exceeds the limit */
    BodyInput(MessageReader reader, Framing framing, long bytesMax, Runnable onClose) {
        if (framing.length() > bytesMax) {
            throw MessageReader.tooLarge("body of " + framing.length() + " bytes", bytesMax);
        }
        this.reader = reader;
        this.kind = framing.kind();
        this.bytesMax = bytesMax;
        this.onClose = onClose;
        left = kind == Framing.Kind.END_OF_STREAM ? Long.MAX_VALUE : framing.length();
        complete = framing.equals(Framing.EMPTY);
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
        if (complete) {
            return -1;
        }
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the HTTP body was closed before its end, so the rest cannot be read");
        }
        try {
            return decode(into, offset, length);
        } catch (PeerException e) {
            failure = e;
            throw e;
        }
    }

    private int decode(byte[] into, int offset, int length) {
        if (left == 0) {
            left = readChunkSize();
        }
        int count = left == 0 ? -1 : reader.read(into, offset, (int) Math.min(length, left));
        if (count < 0) {
            if (left > 0 && kind != Framing.Kind.END_OF_STREAM) {
                throw MessageReader.truncated("body");
            }
            complete = true;
            return -1;
        }
        left -= count;
        total += count;
        if (total > bytesMax) {
            throw MessageReader.tooLarge("body", bytesMax);
        }
        complete = left == 0 && kind == Framing.Kind.LENGTH;
        return count;
    }

    /** Reads up to the data of the next chunk. After the last chunk, it skips the trailers and returns 0. */
    private long readChunkSize() {
        if (total > 0) {
            reader.readLine(0);
        }
        String line = reader.readLine(CHUNK_LINE_CHARS_MAX);
        Matcher matcher = CHUNK_SIZE.matcher(line);
        if (!matcher.matches()) {
            throw MessageReader.malformed(Fields.quote(line) + " is not a chunk size");
        }
        long size = Long.parseLong(matcher.group(1), 16);
        if (size == 0) {
            int allowance = TRAILER_CHARS_MAX;
            for (String trailer = reader.readLine(allowance);
                    !trailer.isEmpty();
                    trailer = reader.readLine(allowance)) {
                allowance -= trailer.length();
            }
        }
        return size;
    }

    @Override
    public void close() {
        closed = true;
        onClose.run();
    }
}
