package dev.starling.documents;

import dev.starling.core.Env;
import dev.starling.document.Updates;
import dev.starling.document.wire.MalformedUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * What a neighbour had and we had not. Where it was written apart, others lack it, too; but mostly it is on its way in the topic, or several
 * have got it at once. So it is told after a moment, unless somebody has told it by then. Under the document's lock.
 */
final class Untold {
    private static final long LEAST_NS = 1_000_000_000L;
    private static final long MOST_NS = 4_000_000_000L;
    private static final int HEARD_BYTES_MAX = 1 << 20;

    private final RandomGenerator random;
    private final List<byte[]> news = new ArrayList<>();
    private final List<byte[]> heard = new ArrayList<>();
    private int heardBytes;
    private long dueNs = Env.NEVER;

    Untold(RandomGenerator random) {
        this.random = random;
    }

    void got(byte[] update, long nowNs) {
        if (news.isEmpty()) {
            dueNs = nowNs + random.nextLong(LEAST_NS, MOST_NS);
        }
        news.add(update);
    }

    /** It has come in the topic. */
    void heard(byte[] update) {
        if (!news.isEmpty() && heardBytes < HEARD_BYTES_MAX) {
            heard.add(update);
            heardBytes += update.length;
        }
    }

    /** What is to be told now. */
    Optional<byte[]> due(long nowNs) {
        if (nowNs < dueNs) {
            return Optional.empty();
        }
        try {
            byte[] all = Updates.merge(List.copyOf(news));
            return Updates.isWithin(all, heard) ? Optional.empty() : Optional.of(all);
        } catch (MalformedUpdate tooLong) {
            // Neighbours get it when they ask.
            return Optional.empty();
        } finally {
            news.clear();
            heard.clear();
            heardBytes = 0;
            dueNs = Env.NEVER;
        }
    }
}
