package dev.starling.rooms;

import dev.starling.core.Bytes;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Somebody who takes glimpses: a few messages at once, so that whoever is slow gets the latest, and not all that were. */
final class Taker {
    /** The way there and back may be long. */
    private static final int CREDIT = 6;
    /** So many messages are answered together: an answer costs as much as what it answers. */
    static final int TAKEN_AT_ONCE = 3;

    private int credit = CREDIT;
    /** Those of whom he has not got the latest. */
    private final Set<Long> owed = new LinkedHashSet<>();

    void owe(Collection<Long> clients) {
        owed.addAll(clients);
    }

    void took() {
        credit = Math.min(CREDIT, credit + TAKEN_AT_ONCE);
    }

    /** What leaves now, without what is his own. */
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
