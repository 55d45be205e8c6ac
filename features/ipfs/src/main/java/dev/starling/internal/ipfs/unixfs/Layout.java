package dev.starling.internal.ipfs.unixfs;

/**
 * The parameters that determine the CID of imported content (IPIP-499).
 *
 * @param cidVersion 0 has dag-pb leaves and estimates a directory's size from its names and CIDs; 1 has raw leaves and measures the block
 * @param linksMax the number of children of a file's node
 */
public record Layout(int cidVersion, int chunkBytes, int linksMax) {
    /** The profile {@code unixfs-v0-2015}. */
    public static final Layout V0 = new Layout(0, 256 << 10, 174);
    /** The profile {@code unixfs-v1-2025}. */
    public static final Layout V1 = new Layout(1, 1 << 20, 1024);

    /** Returns whether a leaf is the chunk itself. */
    public boolean rawLeaves() {
        return cidVersion == 1;
    }
}
