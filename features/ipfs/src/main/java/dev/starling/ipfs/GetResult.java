package dev.starling.ipfs;

import dev.starling.encoding.Cid;

/**
 * A completed download. Instances are immutable and thread-safe.
 *
 * @param cid the CID of the file or directory that was saved
 * @param progress the final figures
 * @param changes the entries that were renamed or left out
 */
public record GetResult(Cid cid, GetProgress progress, Destination.Changes changes) {}
