package dev.starling.document;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A node of an {@link ItemTree}. The children of a leaf are items, which refer to it in place of their type. */
final class TreeNode implements ItemParent {
    static final int SLOT_BITS = 5;
    static final int CHILDREN_MAX = 1 << SLOT_BITS;

    final TypeNode type;
    final boolean leaf;

    @Nullable
    TreeNode parent;

    /** The index of this node in its parent. */
    int slot;

    int size;
    private final @Nullable Object[] children = new Object[CHILDREN_MAX];

    /** The number of visible units in each child, so that a search need not load the children that it passes. */
    final int[] units = new int[CHILDREN_MAX];

    /** The number of formatting markers below this node that are not deleted. */
    int markers;

    /** Whether the markers below this node have changed since {@link TreeAttributes} set the next two fields. */
    boolean stale = true;

    ItemContent.Format @Nullable [] entering;
    ItemContent.Format @Nullable [] leaving;

    TreeNode(TypeNode type, boolean leaf) {
        this.type = type;
        this.leaf = leaf;
    }

    Item item(int at) {
        return (Item) Objects.requireNonNull(children[at]);
    }

    TreeNode child(int at) {
        return (TreeNode) Objects.requireNonNull(children[at]);
    }

    int slotOf(Item item) {
        int at = 0;
        while (children[at] != item) {
            at++;
        }
        return at;
    }

    int unitsBefore(int at) {
        int sum = 0;
        for (int i = 0; i < at; i++) {
            sum += units[i];
        }
        return sum;
    }

    int markersAt(int at) {
        if (markers == 0) {
            return 0;
        }
        return leaf ? (units[at] == 0 && item(at).isMarker() ? 1 : 0) : child(at).markers;
    }

    /** Changes the units of a child, here and in all ancestors. */
    void addUnits(int at, int more) {
        if (more != 0) {
            units[at] += more;
            for (TreeNode node = this; node.parent != null; node = node.parent) {
                node.parent.units[node.slot] += more;
            }
        }
    }

    /** Changes the number of markers, here and in all ancestors, and makes them stale. */
    void addMarkers(int more) {
        for (TreeNode node = this; node != null; node = node.parent) {
            node.markers += more;
            node.stale = true;
        }
    }

    /** Inserts a child with no units. The node must have room. */
    void insert(int at, Object child) {
        System.arraycopy(children, at, children, at + 1, size - at);
        System.arraycopy(units, at, units, at + 1, size - at);
        children[at] = child;
        units[at] = 0;
        size++;
        adopt(at, leaf ? at + 1 : size);
    }

    /** Removes a child that has no units. */
    void remove(int at) {
        size--;
        System.arraycopy(children, at + 1, children, at, size - at);
        System.arraycopy(units, at + 1, units, at, size - at);
        children[size] = null;
        if (!leaf) {
            adopt(at, size);
        }
    }

    /** Moves the children from an index onwards to the end of an adjacent node with the same parent. */
    void moveTo(TreeNode sibling, int from) {
        int movedUnits = 0;
        int movedMarkers = 0;
        for (int i = from; i < size; i++) {
            movedUnits += units[i];
            movedMarkers += markersAt(i);
        }
        int count = size - from;
        System.arraycopy(children, from, sibling.children, sibling.size, count);
        System.arraycopy(units, from, sibling.units, sibling.size, count);
        Arrays.fill(children, from, size, null);
        size = from;
        sibling.size += count;
        sibling.adopt(sibling.size - count, sibling.size);
        int[] totals = Objects.requireNonNull(parent).units;
        totals[slot] -= movedUnits;
        totals[sibling.slot] += movedUnits;
        addMarkers(-movedMarkers);
        sibling.addMarkers(movedMarkers);
    }

    private void adopt(int from, int until) {
        for (int i = from; i < until; i++) {
            if (leaf) {
                item(i).moveTo(this);
            } else {
                child(i).parent = this;
                child(i).slot = i;
            }
        }
    }
}
