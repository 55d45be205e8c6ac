package dev.starling.internal.ipfs.unixfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.ipld.DagPb;
import dev.starling.internal.ipfs.ipld.Link;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Builds the nodes above the leaves exactly as Kubo does: balanced files, directories, shards and symbolic links. Not thread-safe. */
public final class DagBuilder {
    /** A directory is sharded if its size exceeds this. */
    private static final int SHARDING_BYTES = 256 << 10;

    private static final int FANOUT = 256;

    /**
     * A leaf or a subtree of a file.
     *
     * @param contentBytes the number of the file's bytes in it
     */
    public record Part(Link link, long contentBytes) {}

    private record HashedLink(Link link, long hash) {}

    private final Layout layout;
    private final BiConsumer<Cid, ByteBuffer> sink;

    /** Creates a builder that passes each new block to {@code sink}, children before parents. */
    public DagBuilder(Layout layout, BiConsumer<Cid, ByteBuffer> sink) {
        this.layout = layout;
        this.sink = sink;
    }

    /** Hashes a leaf block. This method is thread-safe. */
    public static Part leaf(Layout layout, ByteBuffer block, int contentBytes) {
        Multihash hash = Blocks.sha256(block);
        Cid cid = layout.rawLeaves() ? Cid.v1(Cid.RAW, hash) : Cid.v0(hash);
        return new Part(new Link(cid, Bytes.EMPTY, block.remaining()), contentBytes);
    }

    /** Returns the link to a file with at least one leaf. All leaves get the same depth, so a last group of one has a node too. */
    public Link file(List<Part> leaves) {
        List<Part> level = leaves;
        while (level.size() > 1) {
            List<Part> above = new ArrayList<>();
            for (int from = 0; from < level.size(); from += layout.linksMax()) {
                List<Part> group = level.subList(from, Math.min(level.size(), from + layout.linksMax()));
                long[] sizes = group.stream().mapToLong(Part::contentBytes).toArray();
                long bytes = Arrays.stream(sizes).sum();
                above.add(
                        new Part(node(group.stream().map(Part::link).toList(), UnixFsCodec.file(bytes, sizes)), bytes));
            }
            level = above;
        }
        return level.getFirst().link();
    }

    /** Returns the link to a symbolic link. */
    public Link symlink(Bytes target) {
        return node(List.of(), UnixFsCodec.symlink(target));
    }

    /**
     * Returns the link to a directory, whose entries have distinct names.
     *
     * @throws IllegalArgumentException if the directory is sharded and two names have the same 64-bit hash
     */
    public Link directory(List<Link> entries) {
        List<Link> sorted =
                entries.stream().sorted(Comparator.comparing(Link::name)).toList();
        long estimate = sorted.stream()
                .mapToLong(
                        link -> (long) link.name().length() + link.cid().bytes().length())
                .sum();
        // The estimate is below the block's size, so a directory that it rules out is never encoded.
        if (estimate <= SHARDING_BYTES) {
            ByteBuffer block = DagPb.encode(sorted, UnixFsCodec.directory());
            if (layout.cidVersion() == 0 || block.remaining() <= SHARDING_BYTES) {
                return emit(sorted, block);
            }
        }
        return shard(
                sorted.stream()
                        .map(link -> new HashedLink(link, Hamt.hash(link.name())))
                        .toList(),
                0);
    }

    private Link shard(List<HashedLink> entries, int usedBits) {
        if (usedBits == Long.SIZE) {
            throw new IllegalArgumentException(
                    "the names \"" + entries.get(0).link().name().text() + "\" and \""
                            + entries.get(1).link().name().text() + "\" have the same hash; rename one of them");
        }
        Map<Integer, List<HashedLink>> buckets = new TreeMap<>();
        for (HashedLink entry : entries) {
            buckets.computeIfAbsent(Hamt.bucket(entry.hash(), usedBits, FANOUT), bucket -> new ArrayList<>())
                    .add(entry);
        }
        // The bitfield is a big-endian number without leading zero bytes.
        byte[] bitfield = new byte[Collections.max(buckets.keySet()) / 8 + 1];
        List<Link> links = new ArrayList<>();
        buckets.forEach((bucket, members) -> {
            bitfield[bitfield.length - 1 - bucket / 8] |= (byte) (1 << (bucket % 8));
            Link child = members.size() == 1 ? members.getFirst().link() : shard(members, usedBits + Hamt.bits(FANOUT));
            links.add(child.named(Bytes.concat(Hamt.prefix(bucket, FANOUT), child.name())));
        });
        return node(links, UnixFsCodec.shard(bitfield, FANOUT));
    }

    private Link node(List<Link> links, byte[] data) {
        return emit(links, DagPb.encode(links, data));
    }

    private Link emit(List<Link> links, ByteBuffer block) {
        Cid cid = new Cid(layout.cidVersion(), Cid.DAG_PB, Blocks.sha256(block));
        long dagBytes =
                block.remaining() + links.stream().mapToLong(Link::dagBytes).sum();
        sink.accept(cid, block);
        return new Link(cid, Bytes.EMPTY, dagBytes);
    }
}
