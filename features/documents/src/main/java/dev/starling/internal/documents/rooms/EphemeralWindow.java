package dev.starling.internal.documents.rooms;

import dev.starling.core.Bytes;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Credit-based flow control for one receiver of ephemeral updates. Only a few messages are in flight, so a slow
 * receiver gets the latest updates and skips the others.
 */
final class EphemeralWindow {
    /** The number of messages in flight, which must cover a long round trip. */
    private static final int CREDIT = 6;
    /** The number of messages per acknowledgement. An acknowledgement costs as much as a message. */
    static final int MESSAGES_PER_ACK = 3;

    private int credit = CREDIT;
    /** The clients whose latest update the receiver lacks. */
    private final Set<Long> pending = new LinkedHashSet<>();

    void markPending(Collection<Long> clients) {
        pending.addAll(clients);
    }

    void onAcknowledged() {
        credit = Math.min(CREDIT, credit + MESSAGES_PER_ACK);
    }

    /** Returns the updates to send now, without those of the receiver's own clients. */
    Map<Long, Bytes> next(PresenceTable presences, Set<Long> own) {
        if (credit == 0 || pending.isEmpty()) {
            return Map.of();
        }
        pending.removeAll(own);
        Map<Long, Bytes> latest = presences.ephemeralOf(pending);
        pending.clear();
        if (!latest.isEmpty()) {
            credit--;
        }
        return latest;
    }
}
