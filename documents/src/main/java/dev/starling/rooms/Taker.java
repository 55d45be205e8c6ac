package dev.starling.rooms;

import dev.starling.core.Bytes;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Credit-based flow control for one receiver of ephemeral updates. Only a few messages are in flight, so a slow
 * receiver gets the latest updates and skips the others.
 */
final class Taker {
    /** The number of messages in flight, which must cover a long round trip. */
    private static final int CREDIT = 6;
    /** The number of messages per acknowledgement. An acknowledgement costs as much as a message. */
    static final int TAKEN_AT_ONCE = 3;

    private int credit = CREDIT;
    /** The clients whose latest update the receiver lacks. */
    private final Set<Long> owed = new LinkedHashSet<>();

    void owe(Collection<Long> clients) {
        owed.addAll(clients);
    }

    void took() {
        credit = Math.min(CREDIT, credit + TAKEN_AT_ONCE);
    }

    /** Returns the updates to send now, without those of the receiver's own clients. */
    Map<Long, Bytes> next(Presences presences, Set<Long> own) {
        if (credit == 0 || owed.isEmpty()) {
            return Map.of();
        }
        owed.removeAll(own);
        Map<Long, Bytes> latest = presences.glimpses(owed);
        owed.clear();
        if (!latest.isEmpty()) {
            credit--;
        }
        return latest;
    }
}
