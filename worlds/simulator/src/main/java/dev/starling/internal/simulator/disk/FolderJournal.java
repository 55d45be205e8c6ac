package dev.starling.internal.simulator.disk;

import dev.starling.internal.simulator.time.VirtualTime;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The changes to folders that are not durable yet. By default they become durable in order, as in ext4. After {@link #reorder}, only
 * changes to the same name keep their order (Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014).
 */
final class FolderJournal {
    /** An entry of a folder. */
    record Name(Inode folder, String name) {}

    private record Transaction(long position, long timeNs, String description, List<Name> names, Runnable undo) {}

    private final VirtualTime time;
    private final Deque<Transaction> pending = new ArrayDeque<>();
    private long position;
    private boolean ordered = true;

    FolderJournal(VirtualTime time) {
        this.time = time;
    }

    void reorder() {
        ordered = false;
    }

    long nextPosition() {
        return position + 1;
    }

    void append(String description, List<Name> names, Runnable undo) {
        commitUpTo(0);
        pending.add(new Transaction(++position, time.nowNs(), description, names, undo));
    }

    void sync(Inode inode) {
        if (ordered) {
            commitUpTo(inode.journalPosition);
        } else if (inode.type == Inode.Type.FOLDER) {
            commit(transaction ->
                    transaction.names().stream().anyMatch(name -> name.folder().equals(inode)));
        }
    }

    /** Undoes some of the pending transactions, and returns their descriptions. */
    List<String> losePower(RandomGenerator random) {
        commitUpTo(0);
        if (ordered) {
            commitUpTo(position - random.nextInt(pending.size() + 1));
        } else {
            commit(transaction -> random.nextBoolean());
        }
        List<String> lost = pending.stream().map(Transaction::description).toList();
        while (!pending.isEmpty()) {
            pending.removeLast().undo().run();
        }
        return lost;
    }

    /** Commits the transactions up to a position, and all that are due for writeback. */
    private void commitUpTo(long last) {
        while (!pending.isEmpty()
                && (pending.getFirst().position() <= last
                        || pending.getFirst().timeNs() <= time.nowNs() - Disk.WRITEBACK_NS)) {
            pending.removeFirst();
        }
    }

    /** Commits the selected transactions, and the earlier ones for the same names. */
    private void commit(Predicate<Transaction> selected) {
        Set<Name> committed = new HashSet<>();
        for (Iterator<Transaction> newestFirst = pending.descendingIterator(); newestFirst.hasNext(); ) {
            Transaction transaction = newestFirst.next();
            if (selected.test(transaction) || !Collections.disjoint(committed, transaction.names())) {
                committed.addAll(transaction.names());
                newestFirst.remove();
            }
        }
    }
}
