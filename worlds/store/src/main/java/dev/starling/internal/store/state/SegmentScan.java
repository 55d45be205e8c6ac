package dev.starling.internal.store.state;

import dev.starling.core.Bytes;

/** Parses the records of one segment and tolerates any damage. */
final class SegmentScan {
    /** Receives the records in order. */
    interface Sink {
        void value(Bytes key, int offset, int valueLength);

        void removal(Bytes key);
    }

    /**
     * The result of a scan.
     *
     * @param goodBytes the end of the last valid record; the rest is damage or a torn write
     * @param gaps the number of damaged regions before that
     * @param skippedBytes their total size
     */
    record Found(int goodBytes, int gaps, int skippedBytes) {}

    private SegmentScan() {}

    /**
     * Scans a segment. After an invalid record, it resynchronizes at the next offset that has a valid one. Tombstones
     * are ignored after the first gap, because the values come from untrusted peers and may contain bytes that look
     * like records. A forged value is only a packet that the protocol verifies, but a forged tombstone would delete
     * one. Ignoring a real tombstone is harmless.
     */
    static Found scan(byte[] data, Sink sink) {
        int good = 0;
        int gaps = 0;
        int skipped = 0;
        int at = 0;
        while (at < data.length) {
            int length = LogRecord.valueLengthAt(data, at);
            if (length < 0) {
                at++;
                continue;
            }
            if (at > good) {
                gaps++;
                skipped += at - good;
            }
            Bytes key = LogRecord.keyAt(data, at);
            if (length > 0) {
                sink.value(key, at, length);
            } else if (gaps == 0) {
                sink.removal(key);
            }
            at += LogRecord.bytes(length);
            good = at;
        }
        return new Found(good, gaps, skipped);
    }
}
