package dev.starling.document;

import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The internal state of a shared type: a linked list of items, and entries by key. Its kind, and so its public view
 * such as {@link SharedText}, is set when it is first opened or inserted into another type.
 */
final class TypeNode implements ItemParent {
    /** The kinds of shared type. Each ordinal is the kind's number in the update format. */
    enum Kind {
        ARRAY("an array"),
        MAP("a map"),
        TEXT("a text"),
        ELEMENT("an XML element"),
        FRAGMENT("an XML fragment"),
        HOOK("an XML hook"),
        XML_TEXT("an XML text"),
        /** A root that has received remote edits but has not been opened locally. */
        UNKNOWN("nothing yet");

        final String description;

        Kind(String description) {
            this.description = description;
        }

        boolean isText() {
            return this == TEXT || this == XML_TEXT;
        }

        boolean hasName() {
            return this == ELEMENT || this == HOOK;
        }
    }

    /** The nesting limit, which is needed because types are read and deleted recursively. */
    static final int DEPTH_MAX = 200;

    /** A list with more items gets a tree when it is first searched. */
    static final int SCANNED_ITEMS_MAX = 32;

    private static final int WEIGHT = 250;

    private Kind kind;
    /** The number of enclosing types. */
    private int depth;

    /** The name of an XML element or of a root. */
    final String name;

    private @Nullable Document document;
    private @Nullable Item holder;
    private @Nullable SharedType view;

    @Nullable
    Item first;

    /** The number of visible units. */
    long length;

    private @Nullable Map<String, Item> entries;
    /**
     * The result of the last {@link #oldest(String)} search. It is cached because concurrent writes to one key each
     * repeat the search.
     */
    private @Nullable Item oldest;

    /** The number of items in the list, including deleted ones. */
    private int items;

    /** The number of entries that are not deleted. */
    private int entryCount;

    private @Nullable ItemTree tree;
    private @Nullable List<Consumer<? super Change>> observers;
    private @Nullable List<Consumer<? super Change>> deepObservers;
    /** Edits that were made before the type was added to a document, and that run when it is integrated. */
    private @Nullable Runnable preliminaryEdits;

    TypeNode(Kind kind, String name) {
        this.kind = kind;
        this.name = name;
    }

    Kind kind() {
        return kind;
    }

    int depth() {
        return depth;
    }

    boolean hasRoomForTypes() {
        return depth < DEPTH_MAX;
    }

    /** Returns the approximate memory use in bytes, without the items. */
    long weight() {
        return WEIGHT + 2L * name.length();
    }

    /** Sets the kind of a root when it is first opened, and checks the kind afterwards. */
    void open(Kind wanted) {
        if (kind == Kind.UNKNOWN) {
            kind = wanted;
        } else if (kind != wanted) {
            throw new IllegalArgumentException("\"" + name + "\" is " + kind.description + " already, and cannot be "
                    + wanted.description + ", too; open it with its existing type, or use another name");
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

    /** Attaches a root to its document. */
    void rootOf(Document owner) {
        document = owner;
    }

    void onIntegrated(Document owner, Item item) {
        document = owner;
        holder = item;
        if (observers != null || deepObservers != null) {
            owner.markObserved();
        }
        depth = item.parentType().depth + 1;
        if (preliminaryEdits != null) {
            preliminaryEdits.run();
        }
    }

    /** Reverts {@link #onIntegrated} after the type's items have been removed, so that the type can be inserted again. */
    void detach() {
        document = null;
        holder = null;
        depth = 0;
    }

    void forgetOldest() {
        oldest = null;
    }

    void deferEdits(Runnable edits) {
        preliminaryEdits = edits;
    }

    @Nullable
    Item holder() {
        return holder;
    }

    boolean isDeleted() {
        return holder != null && holder.isDeleted();
    }

    /** Returns the reference by which updates identify this type. */
    ItemParent identity() {
        Item item = holder;
        return item == null ? new Root(name) : item.first();
    }

    Map<String, Item> entries() {
        return entries == null ? Map.of() : entries;
    }

    int entryCount() {
        return entryCount;
    }

    /** Sets the newest item of a key, or removes the key. */
    void entry(String key, @Nullable Item newest) {
        if (entries == null) {
            entries = new LinkedHashMap<>();
        }
        Item before = newest == null ? entries.remove(key) : entries.put(key, newest);
        entryCount += (newest == null || newest.isDeleted() ? 0 : 1) - (before == null || before.isDeleted() ? 0 : 1);
    }

    @Nullable
    Item entry(String key) {
        return entries == null ? null : entries.get(key);
    }

    /** Returns the tree, which is built if necessary, or null if the list is short enough to be scanned. */
    @Nullable
    ItemTree tree() {
        if (tree == null && items > SCANNED_ITEMS_MAX) {
            tree = new ItemTree(this);
        }
        return tree;
    }

    boolean mayHaveMarkers() {
        return tree == null || tree.root().markers > 0;
    }

    /** Takes note of an item that has been added to the list. */
    void linked(Item item) {
        items++;
        length += item.units();
        if (tree != null) {
            tree.insert(item);
        }
    }

    /** Takes note of an item that a rollback has removed from the list. */
    void unlinked(Item item) {
        items--;
        length -= item.units();
        if (tree != null) {
            tree.remove(item);
            tree = items == 0 ? null : tree;
        }
    }

    void split(Item item, Item rest) {
        items++;
        if (tree != null) {
            tree.resize(item);
            tree.insert(rest);
        }
    }

    void merged(Item into, Item gone) {
        items--;
        if (tree != null) {
            tree.remove(gone);
            tree.resize(into);
        }
    }

    /** Takes note of an item or an entry that has been deleted or restored. */
    void toggled(Item item) {
        int sign = item.isDeleted() ? -1 : 1;
        if (item.key != null) {
            entryCount += item.right == null ? sign : 0;
        } else if (item.content.isCountable()) {
            length += sign * item.length;
            if (tree != null) {
                tree.resize(item);
            }
        } else if (tree != null && item.content instanceof ItemContent.Format) {
            item.leaf().addMarkers(sign);
        }
    }

    /** Returns the observers of this type. Deep observers also receive the changes of nested types. */
    List<Consumer<? super Change>> observers(boolean deep) {
        List<Consumer<? super Change>> present = deep ? deepObservers : observers;
        return present == null ? List.of() : List.copyOf(present);
    }

    void observe(Consumer<? super Change> observer, boolean deep) {
        List<Consumer<? super Change>> all = new ArrayList<>(observers(deep));
        all.add(observer);
        if (document != null) {
            document.markObserved();
        }
        if (deep) {
            deepObservers = all;
        } else {
            observers = all;
        }
    }

    void unobserve(Consumer<? super Change> observer) {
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
    }

    private static void delete(Item item, Transaction transaction) {
        if (!item.isDeleted()) {
            item.delete(transaction);
        } else if (item.clock < item.client.before(transaction)) {
            // The item was deleted earlier and is now collected with its type, so it may merge with deleted neighbours.
            transaction.mayMerge(item);
        }
    }

    /** Garbage-collects all items of this type. */
    void collectAll() {
        for (Item item = first; item != null; item = item.right) {
            item.collect(true);
        }
        first = null;
        items = 0;
        tree = null;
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

    /** Returns the oldest item of a key. */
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

    /** Returns a new, empty type of the same kind. */
    TypeNode blank() {
        return new TypeNode(kind, name);
    }
}
