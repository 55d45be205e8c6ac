package dev.starling.document;

import static dev.starling.document.TreeNode.CHILDREN_MAX;

import org.jspecify.annotations.Nullable;

/**
 * A counted B-tree over all items of a list or a text, in their order. It converts between items and indices, and skips deleted items, in
 * logarithmic time. It mirrors the linked list, which alone determines the document's content and encoding.
 */
final class ItemTree {
    /** The children that a full node keeps when one is added at its end, so that appending leaves the nodes nearly full. */
    private static final int KEPT_ON_APPEND = CHILDREN_MAX * 7 / 8;

    /** Two siblings are joined if they have at most this many children together. */
    private static final int JOINED_MAX = CHILDREN_MAX * 3 / 4;

    private static final int SPARSE = CHILDREN_MAX / 4;

    private TreeNode root;

    ItemTree(TypeNode type) {
        root = new TreeNode(type, /* leaf= */ true);
        TreeNode leaf = root;
        for (Item item = type.first; item != null; item = item.right) {
            insert(leaf, leaf.size, item);
            leaf = item.leaf();
        }
    }

    TreeNode root() {
        return root;
    }

    /** Adds an item that has been linked into the list. */
    void insert(Item item) {
        if (item.left != null) {
            TreeNode leaf = item.left.leaf();
            insert(leaf, leaf.slotOf(item.left) + 1, item);
            return;
        }
        TreeNode node = root;
        while (!node.leaf) {
            node = node.child(0);
        }
        insert(node, 0, item);
    }

    private void insert(TreeNode into, int at, Item item) {
        TreeNode leaf = into;
        int slot = at;
        if (leaf.size == CHILDREN_MAX) {
            TreeNode rest = split(leaf, slot);
            if (slot > leaf.size) {
                slot -= leaf.size;
                leaf = rest;
            }
        }
        leaf.insert(slot, item);
        leaf.addUnits(slot, item.units());
        if (item.isMarker()) {
            leaf.addMarkers(1);
        }
    }

    /** Splits a full node that needs room at a slot, and returns the second part. */
    private TreeNode split(TreeNode node, int slot) {
        if (node.parent != null && node.parent.size == CHILDREN_MAX) {
            split(node.parent, node.slot + 1);
        }
        TreeNode parent = node.parent;
        if (parent == null) {
            parent = new TreeNode(node.type, /* leaf= */ false);
            parent.insert(0, node);
            parent.units[0] = node.unitsBefore(node.size);
            parent.markers = node.markers;
            root = parent;
        }
        TreeNode rest = new TreeNode(node.type, node.leaf);
        parent.insert(node.slot + 1, rest);
        node.moveTo(rest, slot == CHILDREN_MAX ? KEPT_ON_APPEND : CHILDREN_MAX / 2);
        return rest;
    }

    /** Takes note of an item's new length or visibility. */
    void resize(Item item) {
        TreeNode leaf = item.leaf();
        int slot = leaf.slotOf(item);
        leaf.addUnits(slot, item.units() - leaf.units[slot]);
    }

    void remove(Item item) {
        TreeNode leaf = item.leaf();
        int slot = leaf.slotOf(item);
        leaf.addUnits(slot, -leaf.units[slot]);
        if (item.isMarker()) {
            leaf.addMarkers(-1);
        }
        leaf.remove(slot);
        item.moveTo(leaf.type);
        if (leaf.size < SPARSE) {
            shrink(leaf);
        }
    }

    /** Removes a sparse node if it is empty or can be joined with a sibling. */
    private void shrink(TreeNode node) {
        TreeNode parent = node.parent;
        if (parent == null) {
            while (!root.leaf && root.size == 1) {
                root = root.child(0);
                root.parent = null;
            }
            return;
        }
        TreeNode emptied = node;
        if (node.size > 0) {
            if (canJoin(parent, node.slot + 1)) {
                emptied = parent.child(node.slot + 1);
            } else if (!canJoin(parent, node.slot)) {
                return;
            }
            emptied.moveTo(parent.child(emptied.slot - 1), 0);
        }
        parent.remove(emptied.slot);
        if (parent.size < SPARSE) {
            shrink(parent);
        }
    }

    private static boolean canJoin(TreeNode parent, int second) {
        return second > 0
                && second < parent.size
                && parent.child(second - 1).size + parent.child(second).size <= JOINED_MAX;
    }

    /** Returns the item that contains the unit at an index, which must exist. */
    ListSearch.Place unit(long index) {
        int rest = (int) index;
        TreeNode node = root;
        while (true) {
            int[] units = node.units;
            int slot = 0;
            while (rest >= units[slot]) {
                rest -= units[slot++];
            }
            if (node.leaf) {
                return new ListSearch.Place(node.item(slot), index - rest);
            }
            node = node.child(slot);
        }
    }

    long unitsBefore(Item item) {
        TreeNode node = item.leaf();
        long units = node.unitsBefore(node.slotOf(item));
        for (; node.parent != null; node = node.parent) {
            units += node.parent.unitsBefore(node.slot);
        }
        return units;
    }

    /** Returns a number that is greater for each later item, until the tree changes. */
    long order(Item item) {
        TreeNode node = item.leaf();
        long order = node.slotOf(item);
        for (int shift = TreeNode.SLOT_BITS; node.parent != null; shift += TreeNode.SLOT_BITS) {
            order |= (long) node.slot << shift;
            node = node.parent;
        }
        return order;
    }

    /** Returns the first item that is not deleted, from an item onwards. */
    @Nullable
    Item liveFrom(Item item) {
        TreeNode node = item.leaf();
        int slot = node.slotOf(item);
        while (node != null) {
            if (slot == node.size) {
                slot = node.slot + 1;
                node = node.parent;
            } else if (node.units[slot] == 0 && node.markersAt(slot) == 0) {
                slot++;
            } else if (node.leaf) {
                return node.item(slot);
            } else {
                node = node.child(slot);
                slot = 0;
            }
        }
        return null;
    }

    Item last() {
        TreeNode node = root;
        while (!node.leaf) {
            node = node.child(node.size - 1);
        }
        return node.item(node.size - 1);
    }
}
