package dev.starling.internal.spaces.feeds;

import dev.starling.core.Bytes;

/**
 * What a commit tells keepers about a file that it refers to.
 *
 * @param id the hash with which a replica verifies the encrypted file
 * @param size the length of the plain text
 */
public record Pin(Bytes id, long size) {}
