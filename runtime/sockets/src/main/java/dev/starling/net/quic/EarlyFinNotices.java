package dev.starling.net.quic;

import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.SequencedMap;

/**
 * Stores FIN notices that arrive before the first bytes of their streams. Nearly all notices for unknown streams belong
 * to closed streams, so this class tracks the stream ids that the remote peer has skipped or not yet used.
 */
final class EarlyFinNotices {
    /** The distance between the stream ids of one initiator and type (RFC 9000 §2.1). */
    private static final int STEP = 4;

    private static final long UNKNOWN = -1;

    private final int streamsMax;
    /** The remote peer's streams on which no data has arrived yet, with their final sizes. */
    private final SequencedMap<Long, Long> awaited = new LinkedHashMap<>();

    private long next;
    /**
     * The id after the highest one that has carried data. The stream limit bounds how far the remote peer can be ahead
     * of it.
     */
    private long afterOpened;

    /**
     * Creates the tracker.
     *
     * @param first the id of the remote peer's first stream
     * @param streamsMax the number of streams that it may have open
     */
    EarlyFinNotices(long first, int streamsMax) {
        next = first;
        afterOpened = first;
        this.streamsMax = streamsMax;
    }

    /** Records the final size of an unknown stream. */
    void endsAt(long stream, long bytes) {
        if (stream >= next && (stream - next) % STEP == 0 && (stream - afterOpened) / STEP < streamsMax) {
            reach(stream);
        }
        awaited.replace(stream, bytes);
    }

    /** Records that an inbound stream has opened, and returns its final size if a notice has arrived. */
    OptionalLong opened(long stream) {
        reach(stream);
        afterOpened = Math.max(afterOpened, stream + STEP);
        Long bytes = awaited.remove(stream);
        return bytes == null || bytes == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(bytes);
    }

    private void reach(long stream) {
        for (; next <= stream; next += STEP) {
            awaited.put(next, UNKNOWN);
            if (awaited.size() > streamsMax) {
                awaited.pollFirstEntry();
            }
        }
    }
}
