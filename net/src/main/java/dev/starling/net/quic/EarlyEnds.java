package dev.starling.net.quic;

import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.SequencedMap;

/**
 * Notices of ends that have overtaken the first bytes of their streams. They look like those of streams that are over, which are nearly
 * all, so the numbers that the other side has skipped or not reached are kept track of.
 */
final class EarlyEnds {
    /** RFC 9000 §2.1: the streams of one side and kind are so far apart. */
    private static final int STEP = 4;

    private static final long UNKNOWN = -1;

    private final int streamsMax;
    /** Streams that the other side has opened and of which nothing has come, with their lengths. */
    private final SequencedMap<Long, Long> awaited = new LinkedHashMap<>();

    private long next;
    /** The number after the highest of which something has come; the other side may be only so far ahead of it. */
    private long afterOpened;

    /**
     * @param first the number of the other side's first stream
     * @param streamsMax how many it may have open
     */
    EarlyEnds(long first, int streamsMax) {
        next = first;
        afterOpened = first;
        this.streamsMax = streamsMax;
    }

    /** Of a stream that is not there. */
    void endsAt(long stream, long bytes) {
        if (stream >= next && (stream - next) % STEP == 0 && (stream - afterOpened) / STEP < streamsMax) {
            reach(stream);
        }
        awaited.replace(stream, bytes);
    }

    /** A stream of the other side's is there: its length, if that was told. */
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
