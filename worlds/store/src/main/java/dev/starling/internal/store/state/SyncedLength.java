package dev.starling.internal.store.state;

import dev.starling.internal.host.store.LogFile;
import dev.starling.internal.host.store.LogFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file that records how much of a {@link SegmentLog} is durable, which tells a damaged end from an unfinished append. It has the
 * number of a segment (u64), its length (u32) and a CRC32C of both. It is written after each sync of the log and is not synced itself, so after
 * a power cut it may be stale or invalid, but it never claims too much.
 */
final class SyncedLength {
    static final String NAME = "synced";

    private static final int CONTENT_BYTES = Long.BYTES + Integer.BYTES;
    static final int BYTES = CONTENT_BYTES + Integer.BYTES;

    private SyncedLength() {}

    /** Returns the recorded length, or null if the file is unreadable or invalid. */
    static SegmentLog.@Nullable Tail read(LogFolder folder) {
        byte[] bytes;
        try {
            bytes = folder.read(NAME, BYTES);
        } catch (IOException unreadable) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return bytes.length == BYTES && in.getInt(CONTENT_BYTES) == checksum(bytes)
                ? new SegmentLog.Tail(in.getLong(), in.getInt())
                : null;
    }

    static void write(LogFolder folder, SegmentLog.Tail synced) {
        ByteBuffer out = ByteBuffer.allocate(BYTES).putLong(synced.segment()).putInt(synced.forcedBytes());
        out.putInt(checksum(out.array())).flip();
        try (LogFile file = folder.open(NAME)) {
            file.write(out, 0);
        } catch (IOException ignored) {
            // The records are durable, and the next sync writes this file again.
        }
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, CONTENT_BYTES);
        return (int) crc.getValue();
    }
}
