package dev.starling.document;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes back what was done here, step by step, and leaves alone what others did. What was deleted comes back as something new at its old
 * place; others see ordinary edits. Each undo and redo is a change of its own, also within a transaction.
 */
public final class UndoHistory {
    /**
     * What counts as a step.
     *
     * @param joinMs edits that come sooner than that after another one belong to its step
     * @param overOthers whether an entry is brought back also where somebody else has set it since
     * @param origins of transactions that are remembered; null among them for edits without any
     */
    public record Options(long joinMs, boolean overOthers, Set<@Nullable Object> origins) {
        /** Edits without an origin; half a second. */
        public Options() {
            this(500, false, onlyNull());
        }

        private static Set<@Nullable Object> onlyNull() {
            Set<@Nullable Object> none = new HashSet<>();
            none.add(null);
            return none;
        }
    }

    /** What came, and what went. */
    private record Step(Ranges inserted, Ranges deleted) {}

    private final Document document;
    private final Set<Node> scope = new HashSet<>();
    private final Options options;
    private final LongSupplier nowMs;
    private final Deque<Step> done = new ArrayDeque<>();
    private final Deque<Step> undone = new ArrayDeque<>();
    /** The stack that gets what happens now; null while nobody takes anything back. */
    private @Nullable Deque<Step> turning;
    /** The same by transaction: one that an observer has begun ends only after its undo has returned. */
    private final Map<Transaction, Deque<Step>> turns = new HashMap<>();

    private long lastMs = Long.MIN_VALUE;

    /**
     * Remembers from now on.
     *
     * @param scope the types whose changes count, with all that is in them
     * @param nowMs a clock
     */
    public UndoHistory(Document document, List<? extends SharedType> scope, Options options, LongSupplier nowMs) {
        this.document = document;
        this.options = options;
        this.nowMs = nowMs;
        scope.forEach(type -> this.scope.add(type.node));
        document.onEnd(this::ended);
    }

    public boolean canUndo() {
        return !done.isEmpty();
    }

    public boolean canRedo() {
        return !undone.isEmpty();
    }

    /** Takes back the last step that still changes something; false when there is none. */
    public boolean undo() {
        return turn(done, undone, true);
    }

    /** Does again what was taken back last. */
    public boolean redo() {
        return turn(undone, done, false);
    }

    /** The next edit begins a step of its own. */
    public void separate() {
        lastMs = Long.MIN_VALUE;
    }

    private boolean isWithin(Item item) {
        for (Item at = item; at != null; at = at.home().holder()) {
            if (scope.contains(at.home())) {
                return true;
            }
        }
        return false;
    }

    private void ended(Transaction transaction) {
        Deque<Step> turnedTo = turns.containsKey(transaction) ? turns.remove(transaction) : turning;
        // An update of others may come without an origin, too.
        boolean remembered = (transaction.isLocal() || transaction.origin() != null)
                && options.origins().contains(transaction.origin());
        boolean ours = this.equals(transaction.origin()) || remembered;
        if (!ours || transaction.changed().keySet().stream().noneMatch(this::concerns)) {
            return;
        }
        Ranges inserted = new Ranges();
        for (Transaction.Growth growth : transaction.grown()) {
            inserted.add(growth.client, growth.before, growth.client.after(transaction) - growth.before);
        }
        Deque<Step> stack = turnedTo == null ? done : turnedTo;
        long now = nowMs.getAsLong();
        Step last = stack.peek();
        if (turnedTo == null && last != null && lastMs != Long.MIN_VALUE && now - lastMs < options.joinMs()) {
            last.inserted.addAll(inserted);
            last.deleted.addAll(transaction.deleted());
        } else {
            Ranges deleted = new Ranges();
            deleted.addAll(transaction.deleted());
            stack.push(new Step(inserted, deleted));
        }
        if (turnedTo == null) {
            lastMs = now;
            forget(transaction, undone);
        }
        transaction.deleted().visit(transaction, struct -> {
            if (struct instanceof Item item && isWithin(item)) {
                keep(item, true);
            }
        });
    }

    private boolean concerns(Node changed) {
        return scope.contains(changed) || (changed.holder() != null && isWithin(changed.holder()));
    }

    private void forget(Transaction transaction, Deque<Step> stack) {
        for (Step step : stack) {
            step.deleted.visit(transaction, struct -> {
                if (struct instanceof Item item && isWithin(item)) {
                    keep(item, false);
                }
            });
        }
        stack.clear();
    }

    /** An item is kept, or not, with all that is around it. */
    private static void keep(Item from, boolean kept) {
        for (Item item = from;
                item != null && item.keep != kept;
                item = item.home().holder()) {
            item.keep = kept;
        }
    }

    private boolean turn(Deque<Step> stack, Deque<Step> other, boolean undoing) {
        try {
            return document.editApart(this, transaction -> {
                turning = other;
                turns.put(transaction, other);
                boolean changed = false;
                while (!changed && !stack.isEmpty()) {
                    changed = takeBack(stack.pop(), transaction);
                }
                transaction.changed().keySet().forEach(Node::forgetPlaces);
                return changed;
            });
        } finally {
            if (undoing) {
                separate();
            }
            turning = null;
        }
    }

    private boolean takeBack(Step step, Transaction transaction) {
        List<Item> toDelete = new ArrayList<>();
        step.inserted.visit(transaction, struct -> {
            Struct now = struct;
            if (struct instanceof Item item && item.isRedone()) {
                Store.Found found = document.store().followed(item.client, item.clock);
                now = found.unit() > 0 && found.struct() instanceof Item whole
                        ? Store.cut(whole, found.unit(), transaction)
                        : found.struct();
            }
            if (now instanceof Item item && !item.isDeleted() && isWithin(item)) {
                toDelete.add(item);
            }
        });
        Set<Item> toBring = new LinkedHashSet<>();
        step.deleted.visit(transaction, struct -> {
            if (struct instanceof Item item && isWithin(item) && !step.inserted.contains(item.client, item.clock)) {
                toBring.add(item);
            }
        });
        boolean changed = false;
        for (Item item : toBring) {
            changed |= bringBack(item, toBring, step.inserted, transaction) != null;
        }
        // What is within something goes before it.
        for (Item item : toDelete.reversed()) {
            item.delete(transaction);
            changed = true;
        }
        return changed;
    }

    /** Inserts a copy of something deleted; null where that cannot be done. */
    private @Nullable Item bringBack(Item gone, Set<Item> others, Ranges toDelete, Transaction transaction) {
        if (gone.isRedone()) {
            return at(gone.redone(), transaction);
        }
        Item holder = gone.home().holder();
        if (holder != null && holder.isDeleted()) {
            if (!holder.isRedone()
                    && (!others.contains(holder) || bringBack(holder, others, toDelete, transaction) == null)) {
                return null;
            }
            holder = latest(holder, transaction);
        }
        Node type = holder != null && holder.content instanceof Content.Nested nested ? nested.type : gone.home();
        Item left;
        Item right = null;
        if (gone.key == null) {
            left = neighbour(gone.left, false, holder, transaction);
            right = neighbour(gone, true, holder, transaction);
        } else if (gone.right != null && !options.overOthers()) {
            left = gone;
            while (left.right != null && isOurs(left.right, toDelete)) {
                left = latest(left.right, transaction);
            }
            if (left.right != null) {
                // Somebody else has set it since.
                return null;
            }
        } else {
            left = type.entry(gone.key);
        }
        if (gone.key != null && left != null && left.home().holder() != holder) {
            left = type.entry(gone.key);
        }
        Item again = new Item(transaction, left, right, type, gone.key, gone.content.copy());
        gone.redoneBy(again.first());
        keep(again, true);
        again.integrate(transaction, 0);
        return again;
    }

    private boolean isOurs(Item later, Ranges toDelete) {
        return later.isRedone()
                || toDelete.contains(later.client, later.clock)
                || done.stream().anyMatch(step -> step.deleted.contains(later.client, later.clock))
                || undone.stream().anyMatch(step -> step.deleted.contains(later.client, later.clock));
    }

    private Item at(Id id, Transaction transaction) {
        if (document.store().beginningAt(id.client(), id.clock(), transaction) instanceof Item item) {
            return item;
        }
        throw new IllegalStateException("something that was brought back is kept");
    }

    private Item latest(Item from, Transaction transaction) {
        Item item = from;
        while (item.isRedone()) {
            item = at(item.redone(), transaction);
        }
        return item;
    }

    /** The first on one side that is in the type where the copy comes, or has a copy there. */
    private @Nullable Item neighbour(
            @Nullable Item from, boolean right, @Nullable Item holder, Transaction transaction) {
        for (Item item = from; item != null; item = right ? item.right : item.left) {
            Item trace = item;
            while (trace != null && trace.home().holder() != holder) {
                trace = trace.isRedone() ? at(trace.redone(), transaction) : null;
            }
            if (trace != null) {
                return trace;
            }
        }
        return null;
    }
}
