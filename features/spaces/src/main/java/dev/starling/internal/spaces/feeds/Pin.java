package dev.starling.internal.spaces.feeds;

import dev.starling.core.Bytes;

/**
 * What a commit tells keepers about a file that it refers to.
 *
 * @param id the hash with which a replica verifies the encrypted file
 * @param size the length of the plain text
 */
public record Pin(Bytes id, long size) implements Comparable<Pin> {
    /** A writer can choose pins with equal hash codes, which a hash table handles quickly only if they have an order. */
    @Override
    public int compareTo(Pin other) {
        int order = id.compareTo(other.id);
        return order != 0 ? order : Long.compare(size, other.size);
    }
}
