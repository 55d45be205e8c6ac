package dev.starling.filesharing.gnutella.walk;

/**
 * The command to start a search.
 *
 * @param search a new random id
 * @param key the key to search for
 */
public record Seek(long search, long key) {}
