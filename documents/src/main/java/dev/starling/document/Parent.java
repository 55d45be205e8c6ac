package dev.starling.document;

/** Where an item belongs: a type; before it is in a document, the name of a root or the id of the item that holds the type. */
sealed interface Parent permits Node, Id, Parent.Root {
    /** A type that is known by its name. */
    record Root(String name) implements Parent {}
}
