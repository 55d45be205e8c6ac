package dev.starling.ipfs;

import dev.starling.config.ImmutableSettings;
import dev.starling.peer.PeerException;

/**
 * The limits for untrusted content. An operation that exceeds one fails with {@link PeerException.Code#TOO_LARGE}. Blocks and subtrees count
 * as often as they are linked. Instances are immutable and thread-safe.
 */
public final class DagLimits extends ImmutableSettings<DagLimits> {
    /** The defaults: 1 TiB, 1,000,000 entries, 512 levels and 65,536 links. */
    public static final DagLimits DEFAULT = new DagLimits();

    private long bytesMax = 1L << 40;
    private int entriesMax = 1_000_000;
    private int depthMax = 512;
    private int linksMax = 65_536;

    private DagLimits() {}

    /** Throws an {@link IllegalArgumentException} if one is below 1, or if the depth is above 1,024. */
    @Override
    protected void validate() {
        if (bytesMax < 1 || entriesMax < 1 || depthMax < 1 || depthMax > 1024 || linksMax < 1) {
            throw new IllegalArgumentException(
                    "every limit must be positive, and the depth at most 1024, but they are " + bytesMax + " bytes, "
                            + entriesMax + " entries, " + depthMax + " levels and " + linksMax + " links");
        }
    }

    /** Returns the size of all files of one download, range or CAR file. */
    public long bytesMax() {
        return bytesMax;
    }

    /** Returns a copy with another limit on the size. */
    public DagLimits bytesMax(long value) {
        return with(copy -> copy.bytesMax = value);
    }

    /**
     * Returns the number of files, directories and links of one download or listing. It also bounds the total length of
     * their paths, and the number of small blocks in a pin or a CAR file.
     */
    public int entriesMax() {
        return entriesMax;
    }

    /** Returns a copy with another limit on the number of entries. */
    public DagLimits entriesMax(int value) {
        return with(copy -> copy.entriesMax = value);
    }

    /** Returns the nesting of directories, and that of the blocks of one file. */
    public int depthMax() {
        return depthMax;
    }

    /** Returns a copy with another value for {@link #depthMax()}. */
    public DagLimits depthMax(int value) {
        return with(copy -> copy.depthMax = value);
    }

    /** Returns the number of links in one block. */
    public int linksMax() {
        return linksMax;
    }

    /** Returns a copy with another value for {@link #linksMax()}. */
    public DagLimits linksMax(int value) {
        return with(copy -> copy.linksMax = value);
    }
}
