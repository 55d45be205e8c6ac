package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.peer.Shelf;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** A document on its peer's shelf: the whole as of some time, and the changes since. Under the document's lock. */
final class Kept {
    private static final int CHANGES_MAX = 500;

    private final Shelves shelves;
    private final String name;
    private final Shelf shelf;
    private final Document document;
    private final Troubles troubles;
    private final List<Bytes> changes = new ArrayList<>();
    /** Of the whole and the changes. */
    private long bytes;

    /** Whether something is missing on the shelf, and what the document weighed when it had no room there. */
    private boolean behind;

    private long tooHeavy = Long.MAX_VALUE;
    private Troubles.Kind why = Troubles.Kind.TOO_LONG_TO_KEEP;
    private boolean closed;

    /**
     * Reads what is there into the document, which nobody listens to yet.
     *
     * @param guestBytesMax as {@link Shelves#open}
     */
    Kept(Shelves shelves, Room room, OptionalLong guestBytesMax, Document document, Troubles troubles) {
        this.shelves = shelves;
        this.document = document;
        this.troubles = troubles;
        name = Shelves.nameOf(room);
        shelf = shelves.open(name, guestBytesMax);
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
        bytes += update.length();
        try {
            document.apply(update.toArray());
        } catch (MalformedUpdate damaged) {
            troubles.tell(Troubles.Kind.DAMAGED);
        }
    }

    void changed(byte[] update) {
        if (closed) {
            behind = true;
        } else if (behind
                || update.length > Shelf.RECORD_BYTES_MAX
                || changes.size() >= CHANGES_MAX
                || !shelves.takes(name, bytes + update.length)) {
            behind = true;
            if (document.weight() < tooHeavy) {
                settle();
            } else {
                troubles.tell(why);
            }
        } else {
            Bytes change = Bytes.of(update);
            shelf.add(change);
            changes.add(change);
            bytes += update.length;
        }
    }

    /** Whether the shelf was given everything. */
    boolean isWhole() {
        return !behind;
    }

    /** The peer's own program has opened it, too. */
    void adopt() {
        shelves.adopt(name);
        if (behind && why == Troubles.Kind.NO_ROOM_TO_KEEP) {
            settle();
        }
    }

    /** Writes the whole; the changes are in it. */
    private void settle() {
        byte[] state = document.state();
        boolean fits = state.length <= Shelf.WHOLE_BYTES_MAX;
        if (fits && shelves.takes(name, state.length)) {
            shelf.whole(Bytes.wrap(state));
            changes.forEach(shelf::remove);
            changes.clear();
            bytes = state.length;
            behind = false;
            tooHeavy = Long.MAX_VALUE;
            troubles.kept();
        } else if (behind) {
            tooHeavy = document.weight();
            why = fits ? Troubles.Kind.NO_ROOM_TO_KEEP : Troubles.Kind.TOO_LONG_TO_KEEP;
            troubles.tell(why);
        }
    }

    /** Leaves all that there is room for to whoever opens it next. */
    void close() {
        if (closed) {
            return;
        }
        if (behind || !changes.isEmpty()) {
            settle();
        }
        closed = true;
        shelves.close(name);
    }
}
