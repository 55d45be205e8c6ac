package dev.starling.internal.ipfs.unixfs;

import dev.starling.core.Bytes;
import dev.starling.internal.ipfs.ipld.Link;
import java.nio.ByteBuffer;
import java.util.List;

/** A decoded block of a file, a directory or a symbolic link. */
public sealed interface UnixFsNode {
    /**
     * A part of a file. Its content is its own data, followed by that of its children.
     *
     * @param childBytes the content size of each child
     * @param bytes the content size of the whole part
     */
    record File(ByteBuffer data, List<Link> links, long[] childBytes, long bytes) implements UnixFsNode {}

    /** A directory whose entries are all in one block. */
    record Directory(List<Link> links) implements UnixFsNode {}

    /** A node of a sharded directory. The names of its links begin with the number of their bucket. */
    record Shard(List<Link> links, int fanout) implements UnixFsNode {}

    /** A symbolic link. */
    record Symlink(Bytes target) implements UnixFsNode {}

    /** Returns the links to other blocks. */
    default List<Link> links() {
        return List.of();
    }
}
