package dev.starling.document;

/** One unit of what a client has written. */
record Id(Replica client, long clock) implements Parent {}
