package dev.starling.internal.host.store;

import dev.starling.core.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The format of a journal file: a sequence of frames, with big-endian numbers.
 *
 * <pre>
 *   continued (1 bit) | length of the entry (31 bits) | CRC-32C of the entry (4) | CRC-32C of those eight bytes (4) | entry
 * </pre>
 *
 * <p>The header has its own checksum so that a reader can find the next frame after damage in linear time. A continued frame forms
 * a group with the next one. The first group of a file is renamed into place, so no crash can leave it incomplete.
 */
final class JournalFormat {
    private static final int HEADER_BYTES = Journal.ENTRY_OVERHEAD_BYTES;
    private static final int CHECKED_HEADER_BYTES = 8;
    private static final int CONTINUED = Integer.MIN_VALUE;
    private static final int BUFFER_BYTES = 256 << 10;

    /** An entry, and whether the next one belongs to the same group. */
    record Frame(Bytes entry, boolean continued) {
        long bytes() {
            return HEADER_BYTES + (long) entry.length();
        }
    }

    /**
     * The structure of a file.
     *
     * @param length where the next frame belongs: after all damage, but in place of the unfinished end of an interrupted append
     * @param damaged whether bytes are wrong or missing that an interrupted append does not explain
     */
    record Layout(long length, int entries, boolean damaged) {}

    private JournalFormat() {}

    /** Writes frames through a buffer of bounded size. */
    static void write(List<Frame> frames, AppendOnlyFile.Sink file) throws IOException {
        long total = frames.stream().mapToLong(Frame::bytes).sum();
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(total, BUFFER_BYTES));
        for (Frame frame : frames) {
            byte[] entry = frame.entry.backingArray();
            if (buffer.remaining() < frame.bytes()) {
                flush(buffer, file);
            }
            int start = buffer.position();
            buffer.putInt(entry.length | (frame.continued ? CONTINUED : 0)).putInt(checksum(entry, 0, entry.length));
            buffer.putInt(checksum(buffer.array(), start, CHECKED_HEADER_BYTES));
            if (buffer.remaining() >= entry.length) {
                buffer.put(entry);
            } else {
                flush(buffer, file);
                file.append(ByteBuffer.wrap(entry));
            }
        }
        flush(buffer, file);
    }

    private static void flush(ByteBuffer buffer, AppendOnlyFile.Sink file) throws IOException {
        if (buffer.position() > 0) {
            file.append(buffer.flip());
            buffer.clear();
        }
    }

    /**
     * Checks all frames of an existing file.
     *
     * @param provenLength a length that the file is known to have had
     */
    static Layout check(JournalBytes file, long provenLength) throws IOException {
        Layout layout = scan(file, file.size(), null);
        return layout.length >= provenLength ? layout : new Layout(layout.length, layout.entries, true);
    }

    /** Passes the intact entries below {@code length} to a receiver. */
    static void read(JournalBytes file, long length, Consumer<Bytes> receiver) throws IOException {
        scan(file, length, receiver);
    }

    private static Layout scan(JournalBytes file, long size, @Nullable Consumer<Bytes> receiver) throws IOException {
        int entries = 0;
        long frameEnd = 0;
        long groupEnd = 0;
        boolean damaged = false;
        long at = 0;
        while (size - at >= HEADER_BYTES) {
            ByteBuffer header = ByteBuffer.wrap(file.read(at, HEADER_BYTES));
            int length = header.getInt(0) & ~CONTINUED;
            long start = at + HEADER_BYTES;
            if (length == 0
                    || header.getInt(CHECKED_HEADER_BYTES) != checksum(header.array(), 0, CHECKED_HEADER_BYTES)) {
                // A file system may fill the unwritten end of an interrupted append with zeros.
                damaged |= header.getLong(0) != 0;
                at++;
                continue;
            }
            if (length > size - start) {
                break;
            }
            byte[] entry = file.read(start, length);
            if (header.getInt(Integer.BYTES) == checksum(entry, 0, length)) {
                damaged |= at != frameEnd;
                entries++;
                frameEnd = start + length;
                groupEnd = header.getInt(0) < 0 ? groupEnd : frameEnd;
                if (receiver != null) {
                    receiver.accept(Bytes.wrap(entry));
                }
            } else {
                damaged = true;
            }
            at = start + length;
        }
        // A header that is cut off, or whose entry is, starts at the place where the loop has stopped.
        return damaged || groupEnd == 0 ? new Layout(at, entries, true) : new Layout(groupEnd, entries, false);
    }

    static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
