package dev.starling.internal.ipfs.unixfs;

import dev.starling.core.Bytes;
import dev.starling.internal.ipfs.ipld.Link;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** A decoded block of a file, a directory or a symbolic link. */
public sealed interface UnixFsNode {
    /**
     * A part of a file. Its content is its own data, followed by that of its children.
     *
     * @param childBytes the content size of each child
     * @param bytes the content size of the whole part
     */
    record File(ByteBuffer data, List<Link> links, long[] childBytes, long bytes) implements UnixFsNode {}

    /**
     * A directory whose entries are all in one block.
     *
     * @param sorted whether the names ascend without repetition, as importers write them
     */
    record Directory(List<Link> links, boolean sorted) implements UnixFsNode {
        private static final Comparator<Link> BY_NAME = Comparator.comparing(Link::name);

        Directory(List<Link> links) {
            this(
                    links,
                    IntStream.range(1, links.size())
                            .allMatch(i -> BY_NAME.compare(links.get(i - 1), links.get(i)) < 0));
        }

        /** Returns the first entry that has a name. */
        public Optional<Link> entry(Bytes name) {
            if (!sorted || links.isEmpty()) {
                return links.stream().filter(link -> link.name().equals(name)).findFirst();
            }
            int index = Collections.binarySearch(links, links.getFirst().named(name), BY_NAME);
            return index < 0 ? Optional.empty() : Optional.of(links.get(index));
        }
    }

    /** A node of a sharded directory. The names of its links begin with the number of their bucket. */
    record Shard(List<Link> links, int fanout) implements UnixFsNode {}

    /** A symbolic link. */
    record Symlink(Bytes target) implements UnixFsNode {}

    /** Returns the links to other blocks. */
    default List<Link> links() {
        return List.of();
    }
}
