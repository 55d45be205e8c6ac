package dev.starling.ipfs;

import java.util.List;

/**
 * The size of a file or directory when every repeated link is followed. It is computed from the distinct nodes alone, so a few blocks that
 * expand to terabytes are recognized in no more time than it takes to fetch them.
 */
final class Expansion {
    /** Sums stop growing here, so that they cannot overflow. */
    private static final long HUGE = Long.MAX_VALUE / 2;

    /** An entry of a directory, with the length of its name. */
    record Child(int nameBytes, Expansion expansion) {}

    private List<Child> children = List.of();
    private long bytes;
    private long entries;
    private long pathBytes;
    private int height;
    private boolean summed;

    void setFile(long fileBytes) {
        bytes = Math.min(fileBytes, HUGE);
    }

    void setSymlink(int targetBytes) {
        pathBytes = targetBytes;
    }

    void setDirectory(List<Child> directoryEntries) {
        children = directoryEntries;
    }

    /** Returns the total length of the paths of all entries, relative to this node, and of the targets of all links. */
    long pathBytes() {
        return pathBytes;
    }

    long bytes() {
        return bytes;
    }

    long entries() {
        return entries;
    }

    /** Adds the subtrees to this node's figures. All distinct nodes must be known. */
    void sum(int depth, UnixFs fs) {
        fs.checkDepth((long) depth + height);
        if (summed) {
            return;
        }
        summed = true;
        for (Child entry : children) {
            Expansion child = entry.expansion();
            child.sum(depth + 1, fs);
            bytes = add(bytes, child.bytes);
            entries = add(entries, child.entries + 1);
            // The name and a slash begin the path of the child and of every entry below it.
            long prefixBytes = entry.nameBytes() + 1L;
            long allPrefixes = Math.min(child.entries + 1, HUGE / prefixBytes) * prefixBytes;
            pathBytes = add(pathBytes, add(child.pathBytes, allPrefixes));
            height = Math.max(height, child.height + 1);
        }
    }

    /** Adds two sizes that are not negative, without overflow. */
    static long add(long first, long second) {
        return Math.min(HUGE, Math.min(first, HUGE) + Math.min(second, HUGE));
    }
}
