package dev.starling.document;

import dev.starling.document.ItemContent.Format;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the formatting at an item of an {@link ItemTree}. Each node remembers the markers that are in force where it begins and ends. After a
 * change of markers, the next search updates only the nodes whose formatting has changed.
 *
 * <p>The markers are kept in the order in which a scan from the start would have set their attributes, because Yjs writes new markers in
 * that order.
 */
final class TreeAttributes {
    /** With more attributes in force, a node remembers null. Otherwise a small update could make each node remember thousands. */
    static final int IN_FORCE_MAX = 64;

    private static final Format[] NONE = {};

    private TreeAttributes() {}

    /** Returns the attributes directly after an item, or null if the tree does not know them. */
    static @Nullable Map<String, @Nullable Object> after(ItemTree tree, Item item) {
        Format[] inForce = NONE;
        if (tree.root().markers > 0) {
            update(tree.root(), NONE);
            TreeNode leaf = item.leaf();
            inForce = pass(leaf, leaf.slotOf(item) + 1);
        }
        if (inForce == null) {
            return null;
        }
        Map<String, @Nullable Object> attributes = new LinkedHashMap<>();
        for (Format marker : inForce) {
            attributes.put(marker.key, marker.value);
        }
        return attributes;
    }

    private static Format @Nullable [] update(TreeNode node, Format @Nullable [] entering) {
        if (node.stale || !areEquivalent(entering, node.entering)) {
            node.stale = false;
            node.entering = entering;
            Format[] inForce = node.leaf ? pass(node, node.size) : entering;
            for (int i = 0; !node.leaf && i < node.size; i++) {
                inForce = update(node.child(i), inForce);
            }
            node.leaving = inForce;
        }
        return node.leaving;
    }

    /** Returns the markers that are in force after the first items of a leaf. */
    private static Format @Nullable [] pass(TreeNode leaf, int items) {
        Format[] inForce = leaf.entering;
        for (int i = 0; leaf.markers > 0 && i < items && inForce != null; i++) {
            if (leaf.markersAt(i) > 0) {
                inForce = with(inForce, (Format) leaf.item(i).content);
            }
        }
        return inForce;
    }

    private static Format @Nullable [] with(Format[] inForce, Format marker) {
        int at = 0;
        while (at < inForce.length && !inForce[at].key.equals(marker.key)) {
            at++;
        }
        if (marker.value != null) {
            Format[] set = Arrays.copyOf(inForce, Math.max(inForce.length, at + 1));
            set[at] = marker;
            return set.length > IN_FORCE_MAX ? null : set;
        }
        if (at == inForce.length) {
            return inForce;
        }
        Format[] rest = Arrays.copyOf(inForce, inForce.length - 1);
        System.arraycopy(inForce, at + 1, rest, at, rest.length - at);
        return rest;
    }

    private static boolean areEquivalent(Format @Nullable [] one, Format @Nullable [] other) {
        if (one == null || other == null) {
            return one == null && other == null;
        }
        boolean same = one.length == other.length;
        for (int i = 0; same && i < one.length; i++) {
            same = one[i] == other[i]
                    || (one[i].key.equals(other[i].key) && TextAttributes.identical(one[i].value, other[i].value));
        }
        return same;
    }
}
