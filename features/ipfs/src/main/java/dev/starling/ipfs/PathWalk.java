package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.ipld.Codecs;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.internal.ipfs.ipld.Value;
import dev.starling.internal.ipfs.unixfs.Hamt;
import dev.starling.internal.ipfs.unixfs.UnixFsNode;
import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Follows a path from its CID through UnixFS directories and through the maps, lists and links of CBOR and JSON blocks. */
final class PathWalk {
    /**
     * The end of a path.
     *
     * @param link the link to the last block, which has been fetched only if there is a remainder
     * @param cids see {@link ResolvedPath}
     * @param remainder see {@link ResolvedPath}
     * @param value the value that the remainder selects, or null if there is no remainder
     */
    record Result(
            Link link,
            List<Cid> cids,
            List<Bytes> remainder,
            @Nullable Value value) {}

    private final UnixFs fs;
    private final IpfsPath path;
    private final List<Bytes> segments;
    private final BiConsumer<Cid, ByteBuffer> visitor;
    /** The number of segments that have been followed. */
    private int followed;

    private PathWalk(UnixFs fs, IpfsPath path, BiConsumer<Cid, ByteBuffer> visitor) {
        this.fs = fs;
        this.path = path;
        this.visitor = visitor;
        segments = path.segmentBytes();
    }

    /** Passes each block that it reads to the visitor, including the shards of directories. Symbolic links are not followed. */
    static Result run(UnixFs fs, IpfsPath path, BiConsumer<Cid, ByteBuffer> visitor) {
        return new PathWalk(fs, path, visitor).walk();
    }

    private Result walk() {
        fs.checkDepth(segments.size());
        Link link = new Link(path.cid().orElseThrow(), Bytes.EMPTY, 0);
        List<Cid> cids = new ArrayList<>(List.of(link.cid()));
        while (followed < segments.size()) {
            // A block that consists of nothing but a link uses up no segment.
            fs.checkDepth(cids.size());
            if (Codecs.isStructured(link.cid().codec())) {
                int first = followed;
                Value value = followInBlock(UnixFs.value(link.cid(), read(link)));
                if (!(value instanceof Value.Reference reference)) {
                    return new Result(link, cids, segments.subList(first, followed), value);
                }
                link = new Link(reference.cid(), Bytes.EMPTY, 0);
            } else {
                link = followEntry(link);
            }
            cids.add(link.cid());
        }
        return new Result(link, cids, List.of(), null);
    }

    private ByteBuffer read(Link link) {
        ByteBuffer block = fs.session.get(link.cid(), link.dagBytes());
        visitor.accept(link.cid(), block);
        return block;
    }

    /** Follows segments up to a link or to the end of the path. */
    private Value followInBlock(Value top) {
        Value value = top;
        while (followed < segments.size() && !(value instanceof Value.Reference)) {
            value = value.child(segments.get(followed)).orElseThrow(() -> notFound("has no entry"));
            followed++;
        }
        return value;
    }

    private Link followEntry(Link directory) {
        Bytes name = segments.get(followed);
        Optional<Link> entry = switch (fs.decode(directory.cid(), read(directory))) {
            case UnixFsNode.Directory plain -> plain.entry(name);
            case UnixFsNode.Shard shard -> findInShards(directory.cid(), shard, name);
            case UnixFsNode.File file -> throw notFound("is a file, so it has no entry");
            case UnixFsNode.Symlink symlink ->
                throw notFound("is a symbolic link, which paths do not follow, so it has no entry");
        };
        Link link = entry.orElseThrow(() -> notFound("has no entry"));
        followed++;
        return link;
    }

    private Optional<Link> findInShards(Cid cid, UnixFsNode.Shard top, Bytes name) {
        long hash = Hamt.hash(name);
        UnixFsNode.Shard shard = top;
        for (int usedBits = 0; ; ) {
            UnixFs.checkShardLevel(cid, usedBits, shard);
            Bytes prefix = Hamt.prefix(Hamt.bucket(hash, usedBits, shard.fanout()), shard.fanout());
            Link link = shard.links().stream()
                    .filter(one -> Arrays.equals(
                            one.name().backingArray(), 0, prefix.length(), prefix.backingArray(), 0, prefix.length()))
                    .findFirst()
                    .orElse(null);
            if (link == null || link.name().length() > prefix.length()) {
                return Optional.ofNullable(link).filter(one -> one.name().equals(Bytes.concat(prefix, name)));
            }
            usedBits += Hamt.bits(shard.fanout());
            shard = UnixFs.asShard(link.cid(), fs.decode(link.cid(), read(link)));
        }
    }

    private PeerException notFound(String reason) {
        return new PeerException(
                PeerException.Code.NOT_FOUND,
                path.root().append(segments.subList(0, followed)) + " " + reason + " \""
                        + segments.get(followed).text() + "\"");
    }
}
