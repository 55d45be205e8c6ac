package dev.starling.document;

import dev.starling.document.wire.StructWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A shared type as the document has it: a list of items, and entries by key. What it is for people ({@link SharedText} and the others) is
 * decided by whoever opens it first, or by whoever has put it into another one.
 */
final class Node implements Parent {
    /** Numbered as on the wire. */
    enum Kind {
        ARRAY("an array"),
        MAP("a map"),
        TEXT("a text"),
        ELEMENT("an XML element"),
        FRAGMENT("an XML fragment"),
        HOOK("an XML hook"),
        XML_TEXT("an XML text"),
        /** A root that others write to, and nobody here has opened yet. */
        UNKNOWN("nothing yet");

        final String words;

        Kind(String words) {
            this.words = words;
        }

        boolean isText() {
            return this == TEXT || this == XML_TEXT;
        }

        boolean hasName() {
            return this == ELEMENT || this == HOOK;
        }
    }

    /** Types within types are deleted and read by recursion. */
    static final int DEPTH_MAX = 200;

    private static final int WEIGHT = 250;

    private Kind kind;
    /** How many types are around it. */
    private int depth;

    /** Of an element; of a root the name by which it is opened. */
    final String name;

    private @Nullable Document document;
    private @Nullable Item holder;
    private @Nullable SharedType view;

    @Nullable
    Item first;

    /** Units that are there. */
    long length;

    private @Nullable Map<String, Item> entries;
    /** Where the last search for the oldest of a key has ended: when many set one key at once, each of them asks. */
    private @Nullable Item oldest;

    private @Nullable Places places;
    private boolean formatted;
    private @Nullable List<Consumer<? super Change>> observers;
    private @Nullable List<Consumer<? super Change>> deepObservers;
    /** What is to be done once it is in a document. */
    private @Nullable Runnable early;

    Node(Kind kind, String name) {
        this.kind = kind;
        this.name = name;
    }

    Kind kind() {
        return kind;
    }

    boolean hasRoomForTypes() {
        return depth < DEPTH_MAX;
    }

    /** Bytes of memory that it takes without its items, about. */
    long weight() {
        return WEIGHT + 2L * name.length();
    }

    /** A root takes the kind with which it is first opened. */
    void open(Kind wanted) {
        if (kind == Kind.UNKNOWN) {
            kind = wanted;
        } else if (kind != wanted) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" is " + kind.words + " already, and cannot be " + wanted.words + ", too");
        }
    }

    SharedType view() {
        SharedType present = view;
        if (present == null) {
            present = SharedType.of(this);
            view = present;
        }
        return present;
    }

    void view(SharedType made) {
        view = made;
    }

    @Nullable
    Document document() {
        return document;
    }

    /** A root belongs to its document from the beginning. */
    void rootOf(Document owner) {
        document = owner;
    }

    void placed(Document owner, Item item) {
        document = owner;
        holder = item;
        if (observers != null || deepObservers != null) {
            owner.observed();
        }
        depth = item.home().depth + 1;
        Runnable waiting = early;
        early = null;
        if (waiting != null) {
            waiting.run();
        }
    }

    void early(Runnable edits) {
        early = edits;
    }

    @Nullable
    Item holder() {
        return holder;
    }

    boolean isDeleted() {
        return holder != null && holder.isDeleted();
    }

    /** How others know it. */
    Parent identity() {
        Item item = holder;
        return item == null ? new Root(name) : item.first();
    }

    Map<String, Item> entries() {
        Map<String, Item> present = entries;
        if (present == null) {
            present = new LinkedHashMap<>();
            entries = present;
        }
        return present;
    }

    @Nullable
    Item entry(String key) {
        return entries == null ? null : entries.get(key);
    }

    /** The item that has a unit, and how many units are before it. */
    Places.Place unit(long index) {
        Places present = places;
        if (present == null) {
            present = new Places();
            places = present;
        }
        return present.find(this, index);
    }

    /** So many units were inserted at an index, or deleted from there on where it is negative. */
    void moved(long index, long count) {
        if (places != null && count > 0) {
            places.inserted(index, count);
        } else if (places != null) {
            places.deleted(index, -count);
        }
    }

    /** Others have inserted an item, or delete it, at a place of their own. */
    void movedByOthers(Item item, long count) {
        if (places != null) {
            long index = places.index(item);
            if (index < 0) {
                places.clear();
            } else {
                moved(index, count);
            }
        }
    }

    /** It has changed in some way that nobody has followed. */
    void forgetPlaces() {
        if (places != null) {
            places.clear();
        }
    }

    /** It has formats: what one inserts then depends on all that is before it. */
    void formatted() {
        formatted = true;
    }

    boolean isFormatted() {
        return formatted;
    }

    void merged(Item into, Item gone) {
        if (places != null) {
            places.merged(into, gone);
        }
    }

    /** Who is told of changes here; deep ones also of those within its types. */
    List<Consumer<? super Change>> observers(boolean deep) {
        List<Consumer<? super Change>> present = deep ? deepObservers : observers;
        return present == null ? List.of() : List.copyOf(present);
    }

    void observe(Consumer<? super Change> observer, boolean deep) {
        List<Consumer<? super Change>> all = new ArrayList<>(observers(deep));
        all.add(observer);
        if (document != null) {
            document.observed();
        }
        if (deep) {
            deepObservers = all;
        } else {
            observers = all;
        }
    }

    void forget(Consumer<? super Change> observer) {
        for (List<Consumer<? super Change>> all : List.of(
                observers == null ? new ArrayList<Consumer<? super Change>>() : observers,
                deepObservers == null ? new ArrayList<Consumer<? super Change>>() : deepObservers)) {
            all.remove(observer);
        }
    }

    void deleteAll(Transaction transaction) {
        for (Item item = first; item != null; item = item.right) {
            delete(item, transaction);
        }
        if (entries != null) {
            List.copyOf(entries.values()).forEach(item -> delete(item, transaction));
        }
        transaction.forget(this);
    }

    private static void delete(Item item, Transaction transaction) {
        if (!item.isDeleted()) {
            item.delete(transaction);
        } else if (item.clock < item.client.before(transaction)) {
            // Deleted before, and now collected with its type: it may be merged with what is deleted beside it.
            transaction.split(item);
        }
    }

    /** Leaves nothing of what was in it but clocks. */
    void collectAll() {
        for (Item item = first; item != null; item = item.right) {
            item.collect(true);
        }
        first = null;
        if (entries != null) {
            for (Item entry : entries.values()) {
                for (Item item = entry; item != null; item = item.left) {
                    item.collect(true);
                }
            }
            entries = null;
            oldest = null;
        }
    }

    /** The first of the items that a key has had. */
    @Nullable
    Item oldest(String key) {
        Item item = oldest != null && key.equals(oldest.key) ? oldest : entry(key);
        while (item != null && item.left != null) {
            item = item.left;
        }
        oldest = item;
        return item;
    }

    void write(StructWriter out) {
        out.type(kind.ordinal());
        if (kind.hasName()) {
            out.key(name);
        }
    }

    /** Another one of this kind. */
    Node blank() {
        return new Node(kind, name);
    }
}
