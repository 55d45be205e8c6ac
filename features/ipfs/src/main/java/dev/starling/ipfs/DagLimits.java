package dev.starling.ipfs;

import dev.starling.peer.PeerException;

/**
 * The limits for untrusted content. An operation that exceeds one fails with {@link PeerException.Code#TOO_LARGE}. Blocks and subtrees count
 * as often as they are linked. Instances are immutable and thread-safe.
 *
 * @param bytesMax the size of all files of one download, range or CAR file
 * @param entriesMax the number of files, directories and links of one download or listing. It also bounds the total length of their paths,
 *     and the number of small blocks in a pin or a CAR file
 * @param depthMax the nesting of directories, and that of the blocks of one file
 * @param linksMax the number of links in one block
 */
public record DagLimits(long bytesMax, int entriesMax, int depthMax, int linksMax) {
    /** The defaults: 1 TiB, 1,000,000 entries, 512 levels and 65,536 links. */
    public static final DagLimits DEFAULT = new DagLimits(1L << 40, 1_000_000, 512, 65_536);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if one is below 1, or if the depth is above 1,024
     */
    public DagLimits {
        if (bytesMax < 1 || entriesMax < 1 || depthMax < 1 || depthMax > 1024 || linksMax < 1) {
            throw new IllegalArgumentException(
                    "every limit must be positive, and the depth at most 1024, but they are " + bytesMax + " bytes, "
                            + entriesMax + " entries, " + depthMax + " levels and " + linksMax + " links");
        }
    }

    /** Returns a copy with another limit on the size. */
    public DagLimits bytesMax(long value) {
        return new DagLimits(value, entriesMax, depthMax, linksMax);
    }

    /** Returns a copy with another limit on the number of entries. */
    public DagLimits entriesMax(int value) {
        return new DagLimits(bytesMax, value, depthMax, linksMax);
    }
}
