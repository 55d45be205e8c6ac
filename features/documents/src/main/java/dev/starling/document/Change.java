package dev.starling.document;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one transaction made to one shared type, like a {@code YEvent} in Yjs. It is valid only during the
 * observer's callback, because deleted content is released afterwards. It is not thread-safe.
 */
public final class Change {
    private final Transaction transaction;
    private final TouchedItems touched;
    private final TypeNode node;
    private final Set<@Nullable String> keys;

    private Change(Transaction transaction, TouchedItems touched, TypeNode node, Set<@Nullable String> keys) {
        this.touched = touched;
        this.transaction = transaction;
        this.node = node;
        this.keys = keys;
    }

    /** Runs a listener, so that an exception from it does not keep the other listeners from running. */
    interface ListenerRunner {
        void run(Runnable listener);
    }

    /**
     * Notifies the observers of each changed type, and then the deep observers of the enclosing types, with the
     * outermost changes first.
     */
    static void notifyObservers(Transaction transaction, ListenerRunner runner) {
        Map<TypeNode, List<Change>> around = new LinkedHashMap<>();
        TouchedItems touched = new TouchedItems(transaction);
        transaction.changed().forEach((node, keys) -> {
            if (node.isDeleted()) {
                return;
            }
            Change change = new Change(transaction, touched, node, keys);
            for (Consumer<? super Change> observer : node.observers(false)) {
                runner.run(() -> observer.accept(change));
            }
            for (TypeNode outer = node; outer != null; outer = outer(outer)) {
                if (!outer.observers(true).isEmpty()) {
                    around.computeIfAbsent(outer, any -> new ArrayList<>()).add(change);
                }
            }
        });
        around.forEach((outer, changes) -> {
            changes.sort(Comparator.comparingInt(change -> change.node.depth()));
            for (Consumer<? super Change> observer : outer.observers(true)) {
                changes.forEach(change -> runner.run(() -> observer.accept(change)));
            }
        });
    }

    private static @Nullable TypeNode outer(TypeNode node) {
        Item holder = node.holder();
        return holder == null ? null : holder.parentType();
    }

    /** Returns the shared type that changed. */
    public SharedType target() {
        return node.view();
    }

    /** Returns whether a local edit caused the change. */
    public boolean isLocal() {
        return transaction.isLocal();
    }

    /** Returns the origin that was passed with the edit or the update. */
    public @Nullable Object origin() {
        return transaction.origin();
    }

    /** Returns the keys and indices that lead from the root to the changed type. */
    public List<Object> path() {
        return path(node, null);
    }

    static List<Object> path(TypeNode of, @Nullable TypeNode from) {
        List<Object> path = new ArrayList<>();
        TypeNode node = of;
        for (Item holder = node.holder(); holder != null && node != from; holder = node.holder()) {
            if (holder.key != null) {
                path.addFirst(holder.key);
            } else {
                path.addFirst((int) ListSearch.unitsBefore(holder));
            }
            node = holder.parentType();
        }
        return path;
    }

    /**
     * The change of one map entry.
     *
     * @param before the previous value, or null if there was none
     */
    public record Entry(Action action, @Nullable Object before) {}

    /** The kind of change to an entry. */
    public enum Action {
        ADDED,
        UPDATED,
        DELETED
    }

    /** Returns the changed entries, by key. */
    public Map<String, Entry> entries() {
        Map<String, Entry> all = new LinkedHashMap<>();
        for (String key : keys) {
            Item now = key == null ? null : node.entry(key);
            while (now != null && transaction.comesLater(now)) {
                now = now.left;
            }
            if (key == null || now == null) {
                continue;
            }
            Item before = now;
            while (before != null && transaction.adds(before)) {
                before = before.left;
            }
            boolean was = before != null && transaction.existedBefore(before);
            Object value = was && before != null ? before.content.value(before.length - 1) : null;
            if (!transaction.existsAfter(now) && was) {
                all.put(key, new Entry(Action.DELETED, value));
            } else if (transaction.existsAfter(now) && transaction.adds(now)) {
                all.put(key, new Entry(was ? Action.UPDATED : Action.ADDED, value));
            }
        }
        return all;
    }

    /** Returns the delta that transforms the previous content into the current content. */
    public List<Delta> delta() {
        return node.kind().isText() ? new TextDeltaBuilder(transaction, node).all(touched.of(node)) : listSteps();
    }

    private List<Delta> listSteps() {
        List<Delta> steps = new ArrayList<>();
        List<@Nullable Object> inserted = new ArrayList<>();
        Item next = node.first;
        long index = 0;
        for (Item item : touched.of(node)) {
            long untouched = item == next ? 0 : ListSearch.unitsBefore(item) - index;
            retain(steps, untouched);
            next = item.right;
            index += untouched + item.units();
            boolean was = item.content.isCountable() && transaction.existedBefore(item);
            boolean is = item.content.isCountable() && transaction.existsAfter(item);
            Delta last = steps.isEmpty() ? null : steps.getLast();
            if (was && is) {
                retain(steps, item.length);
            } else if (was) {
                long before = last instanceof Delta.Delete(long length) ? length : 0;
                join(steps, before > 0, new Delta.Delete(before + item.length));
            } else if (is) {
                if (!(last instanceof Delta.Insert)) {
                    inserted = new ArrayList<>();
                    steps.add(new Delta.Insert(inserted));
                }
                for (long i = 0; i < item.length; i++) {
                    inserted.add(item.content.value(i));
                }
            }
        }
        if (!steps.isEmpty() && steps.getLast() instanceof Delta.Retain) {
            steps.removeLast();
        }
        return steps;
    }

    private static void retain(List<Delta> steps, long units) {
        if (units > 0) {
            long before = !steps.isEmpty() && steps.getLast() instanceof Delta.Retain retain ? retain.length() : 0;
            join(steps, before > 0, new Delta.Retain(before + units));
        }
    }

    private static void join(List<Delta> steps, boolean joins, Delta step) {
        if (joins) {
            steps.removeLast();
        }
        steps.add(step);
    }
}
