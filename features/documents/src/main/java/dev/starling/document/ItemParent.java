package dev.starling.document;

/**
 * The parent of an item. After integration it is a type. Before that, it is the name of a root or the id of the item
 * that holds the type.
 */
sealed interface ItemParent permits TypeNode, TreeNode, StructId, ItemParent.Root {
    /** A root type, identified by its name. */
    record Root(String name) implements ItemParent {}
}
