package dev.starling.overlay.snapshot;

import java.time.Duration;

/**
 * The limits of a process.
 *
 * @param channelsMax the maximum number of neighbours
 * @param cutsMax the maximum number of snapshots in which it takes part at once
 * @param stateBytesMax the maximum size of its state
 * @param payloadBytesMax the maximum size of an application message
 * @param recordedBytesMax the maximum size of all channel contents in one snapshot; further messages are counted but
 *     not stored
 * @param reorderedMax the maximum number of messages that may arrive ahead of an earlier one on the same channel
 * @param deadline the time after which a process reports an incomplete record; the initiator waits a quarter longer
 */
public record SnapshotConfig(
        int channelsMax,
        int cutsMax,
        int stateBytesMax,
        int payloadBytesMax,
        int recordedBytesMax,
        int reorderedMax,
        Duration deadline) {
    /** The defaults: a deadline of ten seconds, 1,024 neighbours and 64 concurrent snapshots. */
    public static final SnapshotConfig DEFAULT =
            new SnapshotConfig(1024, 64, 64 << 10, 64 << 10, 256 << 10, 4096, Duration.ofSeconds(10));

    /** Checks the bounds. */
    public SnapshotConfig {
        if (channelsMax < 1 || cutsMax < 1 || stateBytesMax < 0 || payloadBytesMax < 0 || recordedBytesMax < 0) {
            throw new IllegalArgumentException(
                    "channelsMax and cutsMax must be positive, and byte limits not negative: channelsMax " + channelsMax
                            + ", cutsMax " + cutsMax);
        }
        if (reorderedMax < 0) {
            throw new IllegalArgumentException("reorderedMax must not be negative, but is " + reorderedMax);
        }
        if (deadline.toMillis() < 1 || deadline.toMillis() > SnapshotCodec.WITHIN_MS_MAX) {
            throw new IllegalArgumentException("the deadline of a snapshot must be from 1 ms to 1 h, not " + deadline);
        }
    }

    /** Returns a copy with the given deadline. */
    public SnapshotConfig within(Duration other) {
        return new SnapshotConfig(
                channelsMax, cutsMax, stateBytesMax, payloadBytesMax, recordedBytesMax, reorderedMax, other);
    }
}
