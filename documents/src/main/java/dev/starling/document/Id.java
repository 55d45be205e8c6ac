package dev.starling.document;

/** Identifies one unit of content by its client and clock. */
record Id(Replica client, long clock) implements Parent {}
