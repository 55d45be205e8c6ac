package dev.starling.documents;

import dev.starling.core.Env;
import dev.starling.document.Updates;
import dev.starling.document.wire.MalformedUpdate;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks updates that arrived by synchronization but were not seen in the topic. Usually they are still in flight
 * there. If they were written during a partition, other peers lack them too, so after a short delay the neighbours are
 * invited to fetch them, and those do the same. Publishing them instead would make each of a thousand peers send its
 * catch-up to all others. The document's lock guards this class.
 */
final class Untold {
    private static final long PATIENCE_NS = 2_000_000_000L;
    private static final int HEARD_BYTES_MAX = 1 << 20;

    private final List<byte[]> news = new ArrayList<>();
    private final List<byte[]> heard = new ArrayList<>();
    private int heardBytes;
    private long dueNs = Env.NEVER;

    void got(byte[] update, long nowNs) {
        if (news.isEmpty()) {
            dueNs = nowNs + PATIENCE_NS;
        }
        news.add(update);
    }

    /** Records an update that arrived in the topic. */
    void heard(byte[] update) {
        if (!news.isEmpty() && heardBytes < HEARD_BYTES_MAX) {
            heard.add(update);
            heardBytes += update.length;
        }
    }

    /** Returns whether the neighbours should be invited now. */
    boolean isDue(long nowNs) {
        if (nowNs < dueNs) {
            return false;
        }
        try {
            return !Updates.isWithin(Updates.merge(List.copyOf(news)), heard);
        } catch (MalformedUpdate tooLong) {
            return true;
        } finally {
            news.clear();
            heard.clear();
            heardBytes = 0;
            dueNs = Env.NEVER;
        }
    }
}
