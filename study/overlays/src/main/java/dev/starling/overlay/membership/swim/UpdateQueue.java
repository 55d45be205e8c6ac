package dev.starling.overlay.membership.swim;

import dev.starling.overlay.membership.swim.SwimMessage.Update;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The queue of updates to piggyback, with at most one update per member. The least often sent update comes first, and
 * among those the oldest.
 */
final class UpdateQueue {
    static final Update[] NONE = {};

    private static final class QueuedUpdate {
        final Update update;
        int sent;

        QueuedUpdate(Update update) {
            this.update = update;
        }
    }

    private final int max;
    private final Map<Integer, QueuedUpdate> byMember = new LinkedHashMap<>(0);
    private final List<ArrayDeque<QueuedUpdate>> bySent = new ArrayList<>(0);

    UpdateQueue(int max) {
        this.max = max;
    }

    /** Adds an update, replacing any earlier update about the same member. */
    void add(Update update) {
        QueuedUpdate before = byMember.get(update.member());
        if (before != null) {
            bySent.get(before.sent).remove(before);
        } else if (byMember.size() == max) {
            drop();
        }
        QueuedUpdate fresh = new QueuedUpdate(update);
        byMember.put(update.member(), fresh);
        put(fresh);
    }

    /** Evicts the update that was sent most often. */
    private void drop() {
        for (int i = bySent.size() - 1; i >= 0; i--) {
            QueuedUpdate one = bySent.get(i).poll();
            if (one != null) {
                byMember.remove(one.update.member());
                return;
            }
        }
    }

    private void put(QueuedUpdate one) {
        while (bySent.size() <= one.sent) {
            bySent.add(new ArrayDeque<>(2));
        }
        bySent.get(one.sent).add(one);
    }

    /**
     * Returns the updates for one message and counts them as sent.
     *
     * @param first an update that is always included and comes first, or null
     * @param times the number of transmissions after which an update leaves the queue
     */
    Update[] take(int count, int times, @Nullable Update first) {
        if (byMember.isEmpty()) {
            return first == null ? NONE : new Update[] {first};
        }
        List<Update> taken = new ArrayList<>(count);
        if (first != null) {
            taken.add(first);
        }
        List<QueuedUpdate> again = new ArrayList<>(count);
        for (int i = 0; i < bySent.size() && taken.size() < count; i++) {
            for (QueuedUpdate one = bySent.get(i).poll();
                    one != null;
                    one = bySent.get(i).poll()) {
                if (first == null || one.update.member() != first.member()) {
                    taken.add(one.update);
                }
                again.add(one);
                if (taken.size() >= count) {
                    break;
                }
            }
        }
        for (QueuedUpdate one : again) {
            one.sent++;
            if (one.sent < times) {
                put(one);
            } else {
                byMember.remove(one.update.member());
            }
        }
        return taken.toArray(Update[]::new);
    }
}
