package dev.starling.internal.libp2p.yamux;

import java.util.Arrays;

/**
 * Tracks the stream ids that the remote peer has used, so that no id is reused. Otherwise the application or a
 * negotiation that still holds the old stream would act on the new one.
 *
 * <p>Ids may arrive out of order, because go-yamux allocates them before it sends the SYN. The most recent ids are
 * therefore tracked individually in a sliding window, and older ones count as used.
 */
final class YamuxStreamIdWindow {
    /** The size of the sliding window below the highest id. */
    static final int WINDOW_SIZE = 1024;

    enum Verdict {
        NEW,
        USED,
        /** The id is too far below the highest one to be tracked. */
        FORGOTTEN
    }

    private static final int WORDS = WINDOW_SIZE / Long.SIZE;

    /**
     * The bitmap of used ids. It starts with one word and grows on demand, because few connections have many streams.
     */
    private long[] used = new long[1];

    /** The highest id so far, divided by two because one side's ids are all odd or all even. */
    private long highest = -1;

    /** Classifies {@code id}, and marks it as used if it is new. */
    Verdict register(long id) {
        long index = id >>> 1;
        if (index <= highest - WINDOW_SIZE) {
            return Verdict.FORGOTTEN;
        }
        if (index <= highest && (used[word(index)] & bit(index)) != 0) {
            return Verdict.USED;
        }
        if (index >= Long.SIZE && used.length < WORDS) {
            used = Arrays.copyOf(used, WORDS);
        }
        // Clear the reused bits, which belonged to the ids 1024 positions earlier.
        for (long passed = Math.max(highest + 1, index - WINDOW_SIZE + 1); passed < index; passed++) {
            used[word(passed)] &= ~bit(passed);
        }
        used[word(index)] |= bit(index);
        highest = Math.max(highest, index);
        return Verdict.NEW;
    }

    private static int word(long index) {
        return (int) (index % WINDOW_SIZE) / Long.SIZE;
    }

    private static long bit(long index) {
        return 1L << (index % Long.SIZE);
    }
}
