package dev.starling.documents;

import dev.starling.core.Env;
import dev.starling.document.Updates;
import dev.starling.document.wire.MalformedUpdate;
import java.util.ArrayList;
import java.util.List;

/**
 * What a neighbour had and we had not. Where it was written apart, others lack it, too; but mostly it is on its way in the topic. If it
 * has not come there after a moment, the neighbours are invited to fetch it, and do the same. Told in the topic, what each of a thousand has caught
 * up with would go to all of them. Under the document's lock.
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

    /** It has come in the topic. */
    void heard(byte[] update) {
        if (!news.isEmpty() && heardBytes < HEARD_BYTES_MAX) {
            heard.add(update);
            heardBytes += update.length;
        }
    }

    /** Whether the neighbours are to be invited now. */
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
