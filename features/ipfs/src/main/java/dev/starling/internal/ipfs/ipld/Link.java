package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;

/**
 * A link from one block to another.
 *
 * @param name the name in UTF-8, which is empty in a file
 * @param dagBytes the size of the target and all blocks below it (Tsize), or 0 if it is unknown. It is an unverified claim
 */
public record Link(Cid cid, Bytes name, long dagBytes) {
    /** Returns a copy with another name. */
    public Link named(Bytes other) {
        return new Link(cid, other, dagBytes);
    }
}
