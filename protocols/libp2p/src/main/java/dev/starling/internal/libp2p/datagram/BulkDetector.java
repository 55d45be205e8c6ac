package dev.starling.internal.libp2p.datagram;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

/** Detects that the streams of one connection carry bulk data, in either direction. */
final class BulkDetector {
    private static final long BULK_BYTES_PER_SECOND = 32 << 10;
    private static final long SAMPLE_NS = 500 * MS;

    /** The verdict outlasts the pauses between transfers, so that datagrams do not move back and forth. */
    private static final long HOLD_NS = 5 * SECOND;

    private long bytes;
    private long sampledNs;
    private long bulkUntilNs = Long.MIN_VALUE;

    BulkDetector(long streamBytes, long nowNs) {
        bytes = streamBytes;
        sampledNs = nowNs;
    }

    /** Takes the connection's total of stream data, and returns the verdict. */
    boolean update(long streamBytes, long nowNs) {
        if (nowNs - sampledNs >= SAMPLE_NS) {
            if (streamBytes - bytes >= (nowNs - sampledNs) / MS * BULK_BYTES_PER_SECOND / 1000) {
                bulkUntilNs = nowNs + HOLD_NS;
            }
            bytes = streamBytes;
            sampledNs = nowNs;
        }
        return nowNs < bulkUntilNs;
    }
}
