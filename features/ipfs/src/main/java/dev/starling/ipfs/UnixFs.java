package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.ipfs.exchange.Session;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.ipld.Codecs;
import dev.starling.internal.ipfs.ipld.DecodingBudget;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.internal.ipfs.ipld.Value;
import dev.starling.internal.ipfs.unixfs.Hamt;
import dev.starling.internal.ipfs.unixfs.UnixFsCodec;
import dev.starling.internal.ipfs.unixfs.UnixFsNode;
import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the paths and directories of untrusted content through one session, and enforces the limits. Not thread-safe. */
final class UnixFs implements AutoCloseable {
    /** A file may have this many blocks, and one more for every {@link #BYTES_PER_BLOCK_MIN} bytes of its content. */
    private static final long FREE_BLOCKS = 65_536;

    private static final int BYTES_PER_BLOCK_MIN = 256;
    /** Paths and link targets stay in memory. They may have this average length at the largest number of entries. */
    private static final long PATH_BYTES_PER_ENTRY = 256;
    /** A low limit on the entries does not reduce the limit on their paths below this. */
    private static final long PATH_BYTES_MIN = 16 << 20;
    /** A DAG may have one distinct block for this many bytes, in addition to those of its entries. */
    private static final int BYTES_PER_DISTINCT_BLOCK = 16 << 10;
    /** The size to expect of a full shard. */
    private static final int SHARD_BYTES = 16 << 10;

    final Session session;
    final DagLimits limits;
    private final DecodedNodes decoded;
    private long shardCount;
    private long listedBytes;
    private long blocks;
    private long contentBytes;

    UnixFs(Session session, DagLimits limits, DecodedNodes decoded) {
        this.decoded = decoded;
        this.session = session;
        this.limits = limits;
    }

    static boolean isValidName(String name) {
        return !name.isEmpty() && !name.equals(".") && !name.equals("..") && name.indexOf('/') < 0;
    }

    static PeerException invalid(Cid cid, @Nullable String reason) {
        return new PeerException(
                PeerException.Code.PROTOCOL,
                "the block " + cid + " is not valid UnixFS: " + reason
                        + "; the content itself is invalid, so no provider can supply a valid copy");
    }

    static PeerException tooLarge(String message) {
        return new PeerException(PeerException.Code.TOO_LARGE, message);
    }

    /** Decodes a block of any supported codec into the data model. */
    static Value value(Cid cid, ByteBuffer block) {
        return decoded(cid, () -> Codecs.decode(cid.codec(), block));
    }

    /** Returns the links of a block of any supported codec. */
    static List<Link> links(Cid cid, ByteBuffer block) {
        return decoded(cid, () -> Codecs.links(cid.codec(), block));
    }

    private static <T> T decoded(Cid cid, Supplier<T> decoder) {
        checkCodec(cid);
        try {
            return decoder.get();
        } catch (DecodingBudget.ExceededException e) {
            throw tooLarge("the block " + cid + " exceeds Starling's limits for decoding: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the block " + cid + " is malformed: " + e.getMessage()
                            + "; the content itself is invalid, so no provider can supply a valid copy",
                    e);
        }
    }

    private static void checkCodec(Cid cid) {
        if (!Codecs.isSupported(cid.codec())) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "the block " + cid + " has the codec 0x" + Long.toHexString(cid.codec())
                            + ", which is not supported; Starling decodes " + Codecs.NAMES);
        }
    }

    /** Decodes an entry. A CBOR or JSON block counts as a file whose content is that block, as it does at a gateway. */
    UnixFsNode decode(Cid cid, ByteBuffer block) {
        checkCodec(cid);
        UnixFsNode node = decoded.get(cid);
        if (node != null) {
            return node;
        }
        try {
            node = UnixFsCodec.decode(Codecs.isStructured(cid.codec()) ? Cid.v1(Cid.RAW, cid.hash()) : cid, block);
        } catch (IllegalArgumentException e) {
            throw invalid(cid, e.getMessage());
        }
        checkLinks(cid, node.links().size());
        decoded.offer(cid, block.remaining(), node);
        return node;
    }

    UnixFsNode fetch(Link link) {
        return decode(link.cid(), session.get(link.cid(), link.dagBytes()));
    }

    void checkLinks(Cid cid, int links) {
        if (links > limits.linksMax()) {
            throw tooLarge(
                    "the block " + cid + " has " + links + " links, more than the limit of " + limits.linksMax());
        }
    }

    void checkDepth(long depth) {
        if (depth > limits.depthMax()) {
            throw tooLarge("the content is nested more deeply than the limit of " + limits.depthMax() + " levels");
        }
    }

    void checkEntries(long entries) {
        if (entries > limits.entriesMax()) {
            throw Subcode.TOO_MANY_ENTRIES.exception(
                    PeerException.Code.TOO_LARGE,
                    "the content has at least " + entries + " entries, more than the limit of " + limits.entriesMax());
        }
    }

    /** Checks the total length of paths and link targets. */
    void checkPathBytes(long bytes) {
        long bytesMax = Math.max(PATH_BYTES_MIN, PATH_BYTES_PER_ENTRY * limits.entriesMax());
        if (bytes > bytesMax) {
            throw Subcode.TOO_MANY_ENTRIES.exception(
                    PeerException.Code.TOO_LARGE,
                    "the paths and link targets of the content are longer than the " + bytesMax
                            + " bytes that a limit of " + limits.entriesMax() + " entries allows");
        }
    }

    private void countListed(Bytes nameOrTarget) {
        listedBytes += nameOrTarget.length();
        checkPathBytes(listedBytes);
    }

    /** Checks the number of blocks that a traversal has to remember, which hold {@code bytes} together. */
    void checkDistinctBlocks(long count, long bytes) {
        // Shards can add up to one block for each entry, and the inner nodes of a file come before its content.
        if (count > 2L * limits.entriesMax() + limits.depthMax() + bytes / BYTES_PER_DISTINCT_BLOCK) {
            throw Subcode.TOO_MANY_ENTRIES.exception(
                    PeerException.Code.TOO_LARGE,
                    "the content has " + count + " blocks in only " + bytes + " bytes, which is more than a limit of "
                            + limits.entriesMax() + " entries allows");
        }
    }

    void checkBytes(long bytes) {
        if (bytes > limits.bytesMax()) {
            throw Subcode.TOO_MANY_BYTES.exception(
                    PeerException.Code.TOO_LARGE,
                    "the content has at least " + bytes + " bytes, more than the limit of " + limits.bytesMax());
        }
    }

    /** Counts a block below a file's root. A few blocks that link each other many times could otherwise keep the reader busy for days. */
    void countFileBlock(int bytes) {
        contentBytes += bytes;
        if (++blocks > FREE_BLOCKS + contentBytes / BYTES_PER_BLOCK_MIN) {
            throw tooLarge("the content is split into too many tiny blocks: " + blocks + " blocks hold only "
                    + contentBytes + " bytes");
        }
    }

    /** Returns the link to the block that a path names, or fails with {@code UNSUPPORTED} if the path ends inside a block. */
    Link resolve(IpfsPath path) {
        PathWalk.Result end = PathWalk.run(this, path, (cid, block) -> {});
        if (!end.remainder().isEmpty()) {
            throw Subcode.INSIDE_BLOCK.exception(
                    PeerException.Code.UNSUPPORTED,
                    path + " is a value inside the block " + end.link().cid() + ", not a file or a link");
        }
        return end.link();
    }

    /** Returns the value at a path in the given codec. */
    Bytes encode(IpfsPath path, IpldCodec codec) {
        PathWalk.Result end = PathWalk.run(this, path, (cid, block) -> {});
        Link link = end.link();
        Value inner = end.value();
        Value value = inner == null ? value(link.cid(), session.get(link.cid(), link.dagBytes())) : inner;
        try {
            return Codecs.encode(codec.code(), value);
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED, path + " cannot be encoded as " + codec + ": " + e.getMessage(), e);
        }
    }

    static void checkShardLevel(Cid cid, int usedBits, UnixFsNode.Shard shard) {
        if (usedBits + Hamt.bits(shard.fanout()) > Long.SIZE) {
            throw invalid(cid, "its shards are nested more deeply than the 64 bits of a name's hash allow");
        }
    }

    static UnixFsNode.Shard asShard(Cid cid, UnixFsNode node) {
        if (node instanceof UnixFsNode.Shard shard) {
            return shard;
        }
        throw invalid(cid, "a sharded directory links it as a shard, but it has another type");
    }

    /** Returns the root of a file, or fails with {@code UNSUPPORTED} if the entry is not a file. */
    UnixFsNode.File file(IpfsPath path, Link link) {
        return asFile(path, fetch(link));
    }

    static UnixFsNode.File asFile(IpfsPath path, UnixFsNode node) {
        if (node instanceof UnixFsNode.File file) {
            return file;
        }
        throw new PeerException(
                PeerException.Code.UNSUPPORTED,
                path
                        + (node instanceof UnixFsNode.Symlink
                                ? " is a symbolic link, not a file; read its target, which a listing of its directory shows"
                                : " is a directory, not a file; list it, or get it as a whole"));
    }

    /** Decodes and counts a part of a file, and checks it against the size that its parent claims. */
    UnixFsNode.File filePart(Cid cid, ByteBuffer block, long claimedBytes) {
        if (!(decode(cid, block) instanceof UnixFsNode.File node)) {
            throw invalid(cid, "a file links it as a part, but it has another type");
        }
        if (node.bytes() != claimedBytes) {
            throw invalid(cid, "it holds " + node.bytes() + " bytes, but its parent claims " + claimedBytes);
        }
        countFileBlock(node.data().remaining());
        return node;
    }

    /** Returns the types and sizes of entries. A raw block is a file of the size that its link claims, so it is not fetched. */
    List<IpfsEntry> describe(List<Link> links) {
        IpfsEntry[] entries = new IpfsEntry[links.size()];
        for (int next = 0; next < entries.length || !session.isIdle(); ) {
            if (next == entries.length || !session.hasRoom()) {
                session.deliverNext();
                continue;
            }
            int index = next++;
            Link link = links.get(index);
            String name = link.name().text();
            if (link.cid().codec() == Cid.RAW && link.dagBytes() > 0 && link.dagBytes() <= Blocks.BYTES_MAX) {
                entries[index] = new IpfsEntry(name, link.cid(), IpfsEntry.Type.FILE, link.dagBytes(), "");
            } else {
                session.request(
                        link.cid(),
                        link.dagBytes(),
                        /* keep= */ true,
                        block -> {
                            // An entry with an unknown codec is listed as a file, so that it does not hide the others.
                            boolean known = Codecs.isSupported(link.cid().codec());
                            UnixFsNode node = decode(
                                    known
                                            ? link.cid()
                                            : Cid.v1(Cid.RAW, link.cid().hash()),
                                    block);
                            if (node instanceof UnixFsNode.Symlink(Bytes target)) {
                                countListed(target);
                            }
                            entries[index] = IpfsEntry.of(name, link.cid(), node);
                        });
            }
        }
        return List.of(entries);
    }

    /** Returns the entries of a directory, or fails with {@code UNSUPPORTED} if the node is not a directory. */
    List<Link> entries(IpfsPath path, Link link) {
        return entries(path, link, count -> {});
    }

    /** @param listener is given the number of entries so far before they are added, and may throw */
    List<Link> entries(IpfsPath path, Link link, LongConsumer listener) {
        UnixFsNode node = fetch(link);
        if (node instanceof UnixFsNode.File || node instanceof UnixFsNode.Symlink) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED, path + " is not a directory, so it has no entries; check the path");
        }
        List<List<Link>> result = new ArrayList<>(1);
        long[] count = {0};
        IntConsumer counter = more -> {
            count[0] += more;
            checkEntries(count[0]);
            listener.accept(count[0]);
        };
        readDirectory(link.cid(), node, counter, result::add);
        while (result.isEmpty()) {
            session.deliverNext();
        }
        return result.getFirst();
    }

    /**
     * Collects the entries of a directory. The shards of a sharded one are requested together, so {@code done} may run in a later callback
     * of the session.
     *
     * @param counter is given the number of links of each block before they are used, and throws if there are too many
     */
    void readDirectory(Cid cid, UnixFsNode node, IntConsumer counter, Consumer<List<Link>> done) {
        if (node instanceof UnixFsNode.Shard shard) {
            new ShardReader(cid, counter, done).add(shard, 0);
        } else {
            counter.accept(node.links().size());
            done.accept(node.links());
        }
    }

    private final class ShardReader {
        private final Cid directory;
        private final IntConsumer counter;
        private final Consumer<List<Link>> done;
        private final List<Link> entries = new ArrayList<>();
        private final Set<Bytes> shards = new HashSet<>();
        private int open = 1;

        ShardReader(Cid directory, IntConsumer counter, Consumer<List<Link>> done) {
            this.directory = directory;
            this.counter = counter;
            this.done = done;
        }

        void add(UnixFsNode.Shard shard, int usedBits) {
            checkShardLevel(directory, usedBits, shard);
            int prefix = Hamt.prefixLength(shard.fanout());
            int nextBits = usedBits + Hamt.bits(shard.fanout());
            counter.accept((int) shard.links().stream()
                    .filter(link -> link.name().length() > prefix)
                    .count());
            for (Link link : shard.links()) {
                if (link.name().length() > prefix) {
                    Bytes name = link.name().slice(prefix, link.name().length());
                    countListed(name);
                    entries.add(link.named(name));
                } else if (shards.add(link.cid().hash().bytes())) {
                    checkEntries(++shardCount);
                    open++;
                    // The size of a link includes the entries, which are not fetched here.
                    session.request(
                            link.cid(),
                            Math.min(link.dagBytes(), SHARD_BYTES),
                            /* keep= */ true,
                            block -> add(asShard(link.cid(), decode(link.cid(), block)), nextBits));
                } else {
                    throw invalid(directory, "it links the shard " + link.cid() + " twice");
                }
            }
            if (--open == 0) {
                entries.sort(Comparator.comparing(Link::name)
                        .thenComparing(link -> link.cid().bytes()));
                done.accept(entries);
            }
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
