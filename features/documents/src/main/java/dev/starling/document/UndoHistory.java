package dev.starling.document;

import dev.starling.config.ImmutableSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An undo manager, like {@code Y.UndoManager}. It reverts local edits step by step and keeps the edits of other
 * clients. Deleted content is restored as a new insertion, so other replicas see ordinary edits. An undo or redo within a
 * transaction is part of that, and if the transaction fails, the history is as before too. This class is not thread-safe.
 */
public final class UndoHistory {
    /** Determines which edits are tracked and how they are grouped. */
    public static final class Options extends ImmutableSettings<Options> {
        /** Tracks edits without an origin, and groups those within 500 ms. */
        public static final Options DEFAULT = new Options();

        private long captureTimeoutMs = 500;
        private boolean overwritesRemoteEntries = false;
        private Set<@Nullable Object> origins = Collections.singleton(null);

        private Options() {}

        /** Returns the time in milliseconds within which consecutive edits form one step. */
        public long captureTimeoutMs() {
            return captureTimeoutMs;
        }

        /** Returns a copy with another value for {@link #captureTimeoutMs()}. */
        public Options captureTimeoutMs(long value) {
            return with(copy -> copy.captureTimeoutMs = value);
        }

        /** Returns whether an undo restores a map entry even if another client has set it since. */
        public boolean overwritesRemoteEntries() {
            return overwritesRemoteEntries;
        }

        /** Returns a copy with another value for {@link #overwritesRemoteEntries()}. */
        public Options overwritesRemoteEntries(boolean value) {
            return with(copy -> copy.overwritesRemoteEntries = value);
        }

        /** Returns the origins of the transactions to track; null stands for edits without an origin. */
        public Set<@Nullable Object> origins() {
            return origins;
        }

        /** Returns a copy with another value for {@link #origins()}. */
        public Options origins(Set<@Nullable Object> value) {
            return with(copy -> copy.origins = Collections.unmodifiableSet(new HashSet<>(value)));
        }
    }

    /** The clock ranges that one step inserted and deleted. */
    private record Step(DeleteSet inserted, DeleteSet deleted) {
        void add(DeleteSet insertions, DeleteSet deletions) {
            inserted.addAll(insertions);
            deleted.addAll(deletions);
        }
    }

    /** A deleted item of a list, and the neighbours between which its copy goes. */
    private record Restored(
            Item gone, @Nullable Item left, @Nullable Item right) {}

    /** The item that the running undo or redo has last put into each restored type. */
    private final Map<TypeNode, Restored> lastRestored = new HashMap<>();

    private final Document document;
    private final Set<TypeNode> scope = new HashSet<>();
    private final Options options;
    private final LongSupplier nowMs;
    private final Deque<Step> done = new ArrayDeque<>();
    private final Deque<Step> undone = new ArrayDeque<>();
    /** The stack that records the undo or redo in progress, or null if there is none. */
    private @Nullable Deque<Step> targetStack;
    /**
     * The same stack by transaction, because a transaction that an observer starts ends only after its undo has
     * returned.
     */
    private final Map<Transaction, Deque<Step>> targetStacks = new HashMap<>();

    /** The stack of the last undo or redo within a transaction, which also records the edits of that transaction's observers. */
    private @Nullable Deque<Step> lastTarget;

    private long observersUntil;
    private long lastMs = Long.MIN_VALUE;

    /**
     * Starts tracking edits.
     *
     * @param document the document to track
     * @param scope the types whose changes are tracked, including their nested types
     * @param options the tracked origins and the grouping
     * @param nowMs a monotonic clock in milliseconds
     */
    public UndoHistory(Document document, List<? extends SharedType> scope, Options options, LongSupplier nowMs) {
        this.document = document;
        this.options = options;
        this.nowMs = nowMs;
        scope.forEach(type -> this.scope.add(type.node));
        document.onSection(this::ended);
    }

    /** Returns whether there is a step to undo. */
    public boolean canUndo() {
        return !done.isEmpty();
    }

    /** Returns whether there is a step to redo. */
    public boolean canRedo() {
        return !undone.isEmpty();
    }

    /** Reverts the last step that still has an effect. Returns false if there is none. */
    public boolean undo() {
        return popStep(done, undone, true);
    }

    /** Repeats the step that was last undone. Returns false if there is none. */
    public boolean redo() {
        return popStep(undone, done, false);
    }

    /** Makes the next edit start a new step. */
    public void startNewStep() {
        lastMs = Long.MIN_VALUE;
    }

    private boolean isWithin(Item item) {
        for (Item at = item; at != null; at = at.parentType().holder()) {
            if (scope.contains(at.parentType())) {
                return true;
            }
        }
        return false;
    }

    private void ended(Transaction.Section section) {
        Transaction transaction = section.transaction();
        boolean own = this.equals(section.origin());
        if (own && transaction.isFinished() && !section.whole()) {
            observersUntil = document.nextTransaction();
        }
        Deque<Step> target = transaction.isFinished() ? targetStacks.remove(transaction) : null;
        if (target == null) {
            target = !own && transaction.number < observersUntil ? lastTarget : targetStack;
        }
        // A remote update may also lack an origin.
        boolean remembered = (section.local() || section.origin() != null)
                && options.origins().contains(section.origin());
        if ((own || remembered) && concerns(section)) {
            record(section, target);
        }
    }

    private void record(Transaction.Section section, @Nullable Deque<Step> target) {
        Transaction transaction = section.transaction();
        Deque<Step> stack = target == null ? done : target;
        long now = nowMs.getAsLong();
        long before = lastMs;
        boolean joins = target == null
                && !stack.isEmpty()
                && before != Long.MIN_VALUE
                && now - before < options.captureTimeoutMs();
        if (!joins || !transaction.isFinished()) {
            // An open transaction joins a copy of the last step, so that a failure can put that back.
            Step step = new Step(new DeleteSet(), new DeleteSet());
            if (joins) {
                Step last = pop(stack, transaction);
                step.add(last.inserted, last.deleted);
            }
            stack.push(step);
            transaction.onRollback(stack::pop);
        }
        stack.getFirst().add(section.inserted(), section.deleted());
        if (target == null) {
            lastMs = now;
            transaction.onRollback(() -> lastMs = before);
            while (!undone.isEmpty()) {
                keep(pop(undone, transaction).deleted, false, transaction);
            }
        }
        keep(section.deleted(), true, transaction);
    }

    private static Step pop(Deque<Step> stack, Transaction transaction) {
        Step step = stack.pop();
        transaction.onRollback(() -> stack.push(step));
        return step;
    }

    private boolean concerns(Transaction.Section section) {
        // The transaction knows only the types that any of its sections has changed.
        return section.transaction().hasChanged(this::concerns)
                && (section.whole() || hasItemWithin(section.inserted()) || hasItemWithin(section.deleted()));
    }

    private boolean hasItemWithin(DeleteSet ids) {
        boolean[] found = {false};
        for (ClientStructs client : ids.clients()) {
            ids.forEachStruct(client, struct -> found[0] |= struct instanceof Item item && isWithin(item));
        }
        return found[0];
    }

    private boolean concerns(TypeNode changed) {
        return scope.contains(changed) || (changed.holder() != null && isWithin(changed.holder()));
    }

    private void keep(DeleteSet deleted, boolean kept, Transaction transaction) {
        deleted.visit(transaction, struct -> {
            if (struct instanceof Item item && isWithin(item)) {
                keep(item, kept, transaction);
            }
        });
    }

    /** Protects an item and its enclosing items from garbage collection, or removes that protection. */
    private static void keep(Item from, boolean kept, Transaction transaction) {
        for (Item item = from;
                item != null && item.keep != kept;
                item = item.parentType().holder()) {
            item.keep = kept;
            onRollback(transaction, item, part -> part.keep = !kept);
        }
    }

    /** Reverts a change of an item if the present edit fails. The item may have been split by then. */
    private static void onRollback(Transaction transaction, Item item, Consumer<Item> revert) {
        if (!transaction.isFinished()) {
            DeleteSet ids = new DeleteSet();
            ids.add(item.client, item.clock, item.length);
            transaction.onRollback(() -> ids.forEachStruct(item.client, struct -> {
                if (struct instanceof Item part) {
                    revert.accept(part);
                }
            }));
        }
    }

    private boolean popStep(Deque<Step> stack, Deque<Step> other, boolean undoing) {
        try {
            return document.editSeparately(this, transaction -> {
                targetStack = other;
                if (transaction.isNested()) {
                    lastTarget = other;
                } else {
                    targetStacks.put(transaction, other);
                }
                long before = lastMs;
                transaction.onRollback(() -> lastMs = before);
                boolean changed = false;
                while (!changed && !stack.isEmpty()) {
                    changed = revert(pop(stack, transaction), transaction);
                }
                return changed;
            });
        } finally {
            if (undoing) {
                startNewStep();
            }
            targetStack = null;
            lastRestored.clear();
        }
    }

    private boolean revert(Step step, Transaction transaction) {
        List<Item> toDelete = new ArrayList<>();
        step.inserted.visit(transaction, struct -> {
            Struct now = struct;
            if (struct instanceof Item item && item.isRedone()) {
                StructStore.Found found = document.store().followRedone(item.client, item.clock);
                now = found.unit() > 0 && found.struct() instanceof Item whole
                        ? StructStore.splitItem(whole, found.unit(), transaction)
                        : found.struct();
            }
            if (now instanceof Item item && !item.isDeleted() && isWithin(item)) {
                toDelete.add(item);
            }
        });
        Set<Item> toRestore = new LinkedHashSet<>();
        step.deleted.visit(transaction, struct -> {
            if (struct instanceof Item item && isWithin(item) && !step.inserted.contains(item.client, item.clock)) {
                toRestore.add(item);
            }
        });
        boolean changed = false;
        for (Item item : toRestore) {
            changed |= restore(item, toRestore, step.inserted, transaction) != null;
        }
        // Nested items are deleted before their parents.
        for (Item item : toDelete.reversed()) {
            item.delete(transaction);
            changed = true;
        }
        return changed;
    }

    /** Inserts a copy of a deleted item. Returns null if the item cannot be restored. */
    private @Nullable Item restore(Item gone, Set<Item> others, DeleteSet toDelete, Transaction transaction) {
        if (gone.isRedone()) {
            return at(gone.redone(), transaction);
        }
        Item holder = gone.parentType().holder();
        if (holder != null && holder.isDeleted()) {
            if (!holder.isRedone()
                    && (!others.contains(holder) || restore(holder, others, toDelete, transaction) == null)) {
                return null;
            }
            holder = latest(holder, transaction);
        }
        TypeNode type =
                holder != null && holder.content instanceof ItemContent.Nested nested ? nested.type : gone.parentType();
        Item left;
        Item right = null;
        if (gone.key == null) {
            Restored place = place(gone, type, holder, transaction);
            left = place.left;
            right = place.right;
        } else if (gone.right != null && !options.overwritesRemoteEntries()) {
            left = gone;
            while (left.right != null && isOurs(left.right, toDelete)) {
                left = latest(left.right, transaction);
            }
            if (left.right != null) {
                // Another client has set the key since.
                return null;
            }
        } else {
            left = type.entry(gone.key);
        }
        if (gone.key != null && left != null && left.parentType().holder() != holder) {
            left = type.entry(gone.key);
        }
        Item again = new Item(transaction, left, right, type, gone.key, gone.content.copy());
        gone.redoneBy(again.first());
        onRollback(transaction, gone, item -> {
            item.forgetRedone();
            document.store().redone().remove(item);
        });
        keep(again, true, transaction);
        again.insert(transaction);
        return again;
    }

    private boolean isOurs(Item later, DeleteSet toDelete) {
        return later.isRedone()
                || toDelete.contains(later.client, later.clock)
                || done.stream().anyMatch(step -> step.deleted.contains(later.client, later.clock))
                || undone.stream().anyMatch(step -> step.deleted.contains(later.client, later.clock));
    }

    private Item at(StructId id, Transaction transaction) {
        if (document.store().beginningAt(id.client(), id.clock(), transaction) instanceof Item item) {
            return item;
        }
        throw new IllegalStateException("a restored item was garbage-collected");
    }

    private Item latest(Item from, Transaction transaction) {
        Item item = from;
        while (item.isRedone()) {
            item = at(item.redone(), transaction);
        }
        return item;
    }

    /**
     * Finds the neighbours for the copy of a list's item. While a deleted type is restored in order, one side has no copies yet. The result
     * for the previous item then holds for that side, which saves a scan to the end of the list.
     */
    private Restored place(Item gone, TypeNode type, @Nullable Item holder, Transaction transaction) {
        Restored last = type == gone.parentType() ? null : lastRestored.get(type);
        Item before = gone.left;
        Item after = gone.right;
        while (last != null && before != last.gone && after != last.gone && (before != null || after != null)) {
            before = before == null || before.isRedone() ? null : before.left;
            after = after == null || after.isRedone() ? null : after.right;
        }
        Restored place = new Restored(
                gone,
                last != null && after == last.gone ? last.left : neighbour(gone.left, false, holder, transaction),
                last != null && before == last.gone ? last.right : neighbour(gone, true, holder, transaction));
        if (type == gone.parentType()) {
            lastRestored.remove(type);
        } else {
            lastRestored.put(type, place);
        }
        return place;
    }

    /** Returns the nearest item on one side that is in the target type, or that has a restored copy there. */
    private @Nullable Item neighbour(
            @Nullable Item from, boolean right, @Nullable Item holder, Transaction transaction) {
        for (Item item = from; item != null; item = right ? item.right : item.left) {
            Item trace = item;
            while (trace != null && trace.parentType().holder() != holder) {
                trace = trace.isRedone() ? at(trace.redone(), transaction) : null;
            }
            if (trace != null) {
                return trace;
            }
        }
        return null;
    }
}
