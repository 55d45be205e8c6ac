package dev.starling.document;

/** Identifies one unit of content by its client and clock. */
record StructId(ClientStructs client, long clock) implements ItemParent {}
