package dev.starling.filesharing.transfer;

import dev.starling.filesharing.gnutella.transfer.UploadMachine.Offered;
import java.util.Map;

/** One made-up song, whose bytes follow from its number; it takes two seconds. */
public record Songs(long number) implements ServedFiles {
    static final int BYTES = 128 << 10;

    /** What is asked for. */
    static Downloads.RemoteFile wanted(long number) {
        return new Downloads.RemoteFile(number, "song" + number + ".mp3", BYTES);
    }

    @Override
    public Map<Long, Offered> offered() {
        return Map.of(number, new Offered("song" + number + ".mp3", BYTES));
    }

    @Override
    public byte[] content(long file, long from, int length) {
        byte[] part = new byte[length];
        for (int i = 0; i < length; i++) {
            part[i] = (byte) ((file * 0x9e37_79b9L + (from + i) * 31) >>> 7);
        }
        return part;
    }

    @Override
    public int bytesPerSecond() {
        return BYTES / 2;
    }
}
