package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.ipld.Link;

/**
 * An entry as its directory describes it, which is known without fetching the entry itself. Instances are immutable and thread-safe.
 *
 * @param name the entry's name, which an untrusted peer may have chosen
 * @param cid the entry's CID
 * @param dagBytes the size that the directory claims for all blocks of the entry, or 0 if it claims none
 */
public record IpfsLink(String name, Cid cid, long dagBytes) {
    static IpfsLink of(Link link) {
        return new IpfsLink(link.name().text(), link.cid(), link.dagBytes());
    }
}
