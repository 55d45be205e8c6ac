package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.peer.Shelf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A document on its peer's shelf: the whole as of some time, and the changes since. */
final class Kept {
    private static final int CHANGES_MAX = 500;

    private final Shelf shelf;
    private final Document document;
    private final Consumer<String> counts;
    private final List<Bytes> changes = new ArrayList<>();

    /** Whether something is missing on the shelf, and what the document weighed when it had no room there. */
    private boolean behind;

    private long tooHeavy = Long.MAX_VALUE;

    /** Reads what is there into the document, which nobody listens to yet. */
    Kept(Shelf shelf, Document document, Consumer<String> counts) {
        this.shelf = shelf;
        this.document = document;
        this.counts = counts;
        long most = document.weightMax();
        // What we have written ourselves may be more than we take from others.
        document.weightMax(Long.MAX_VALUE);
        Bytes whole = shelf.whole();
        if (!whole.isEmpty()) {
            read(whole);
        }
        shelf.records().forEach(change -> {
            read(change);
            changes.add(change);
        });
        document.weightMax(most);
    }

    private void read(Bytes update) {
        try {
            document.apply(update.toArray());
        } catch (MalformedUpdate damaged) {
            counts.accept("documents-damaged");
        }
    }

    void changed(byte[] update) {
        if (behind || update.length > Shelf.RECORD_BYTES_MAX || changes.size() >= CHANGES_MAX) {
            behind = true;
            settle();
            return;
        }
        Bytes change = Bytes.of(update);
        shelf.add(change);
        changes.add(change);
    }

    /** Whether the shelf was given everything. */
    boolean isWhole() {
        return !behind;
    }

    /** Writes the whole; the changes are in it. */
    void settle() {
        if (!behind && changes.isEmpty()) {
            return;
        }
        if (document.weight() < tooHeavy) {
            byte[] state = document.state();
            if (state.length <= Shelf.WHOLE_BYTES_MAX) {
                shelf.whole(Bytes.wrap(state));
                changes.forEach(shelf::remove);
                changes.clear();
                behind = false;
                tooHeavy = Long.MAX_VALUE;
                return;
            }
            tooHeavy = document.weight();
        }
        counts.accept("documents-too-long-to-keep");
    }
}
