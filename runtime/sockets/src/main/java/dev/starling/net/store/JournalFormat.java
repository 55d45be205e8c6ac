package dev.starling.net.store;

import dev.starling.core.Bytes;
import dev.starling.peer.journal.Journal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The format of a journal file: a sequence of frames, with big-endian numbers.
 *
 * <pre>
 *   length of the entry (4) | CRC-32C of the entry (4) | CRC-32C of those eight bytes (4) | entry
 * </pre>
 *
 * <p>The header has its own checksum so that a reader can find the next frame after damage in linear time.
 */
final class JournalFormat {
    private static final int HEADER_BYTES = Journal.ENTRY_OVERHEAD_BYTES;
    private static final int CHECKED_HEADER_BYTES = 8;

    /**
     * The content of a file.
     *
     * @param length where the next frame belongs: after all damage, but in place of the unfinished end of an interrupted append
     * @param damaged whether bytes were skipped that an interrupted append does not explain
     */
    record Content(List<Bytes> entries, int length, boolean damaged) {}

    private JournalFormat() {}

    static byte[] encode(List<Bytes> entries) {
        long length = 0;
        for (Bytes entry : entries) {
            length += HEADER_BYTES + entry.length();
        }
        byte[] frames = new byte[Math.toIntExact(length)];
        ByteBuffer out = ByteBuffer.wrap(frames);
        for (Bytes entry : entries) {
            int start = out.position();
            out.putInt(entry.length()).putInt(checksum(entry.backingArray(), 0, entry.length()));
            out.putInt(checksum(frames, start, CHECKED_HEADER_BYTES)).put(entry.backingArray());
        }
        return frames;
    }

    static Content decode(byte[] file) {
        ByteBuffer in = ByteBuffer.wrap(file);
        List<Bytes> entries = new ArrayList<>();
        int end = 0;
        boolean damaged = false;
        int at = 0;
        while (file.length - at >= HEADER_BYTES) {
            int length = in.getInt(at);
            int start = at + HEADER_BYTES;
            if (length <= 0 || in.getInt(at + CHECKED_HEADER_BYTES) != checksum(file, at, CHECKED_HEADER_BYTES)) {
                // A file system may fill the unwritten end of an interrupted append with zeros.
                damaged |= in.getLong(at) != 0;
                at++;
            } else if (length > file.length - start) {
                break;
            } else if (in.getInt(at + Integer.BYTES) != checksum(file, start, length)) {
                damaged = true;
                at = start + length;
            } else {
                damaged |= at != end;
                entries.add(Bytes.of(file, start, length));
                at = start + length;
                end = at;
            }
        }
        // A header that is cut off, or whose entry is, starts at the place where the loop has stopped.
        return new Content(entries, damaged ? at : end, damaged);
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
