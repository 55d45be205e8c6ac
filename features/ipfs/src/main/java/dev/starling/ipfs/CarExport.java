package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.ipfs.ipld.CarWriter;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.internal.ipfs.unixfs.Hamt;
import dev.starling.internal.ipfs.unixfs.UnixFsCodec;
import dev.starling.internal.ipfs.unixfs.UnixFsNode;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Writes the CAR file of a trustless gateway: the blocks that prove a path, and then a selection of those below it, depth first. */
final class CarExport {
    private final UnixFs fs;
    private final CarSelection selection;
    private final CarWriter car;
    /** The blocks that have been written, unless the walk itself avoids duplicates or they are wanted. */
    private final Set<Cid> written = new HashSet<>();

    private CarExport(UnixFs fs, CarSelection selection, CarWriter car) {
        this.fs = fs;
        this.selection = selection;
        this.car = car;
    }

    /** Writes nothing unless the end of the path can be fetched. */
    static void run(UnixFs fs, IpfsPath path, CarSelection selection, OutputStream out) {
        // The header names the end of the path. Walking twice reads the cache, whereas holding the blocks could take a
        // gigabyte.
        Link end = PathWalk.run(fs, path, (cid, block) -> {}).link();
        fs.session.get(end.cid(), end.dagBytes());
        CarExport export = new CarExport(fs, selection, new CarWriter(out, end.cid()));
        PathWalk.run(fs, path, (cid, block) -> {
            if (!cid.equals(end.cid())) {
                export.write(cid, block);
            }
        });
        DagWalk.run(
                fs,
                end,
                /* keep= */ true,
                switch (selection.scope) {
                    case ALL -> export.new Everything();
                    case ENTITY -> export::entity;
                    case BLOCK -> export::block;
                });
    }

    /** A block with an identity hash is part of its CID, and a gateway must leave it out. */
    private void write(Cid cid, ByteBuffer block) {
        if (cid.hash().code() != Multihash.IDENTITY
                && (selection.duplicates || selection.scope == CarSelection.Scope.ALL || written.add(cid))) {
            car.write(cid, block);
        }
    }

    private List<DagWalk.Child> block(Cid cid, ByteBuffer block) {
        write(cid, block);
        return List.of();
    }

    private List<DagWalk.Child> entity(Cid cid, ByteBuffer block) {
        UnixFsNode node;
        try {
            node = UnixFsCodec.decode(cid, block);
        } catch (IllegalArgumentException notUnixFs) {
            return block(cid, block);
        }
        if (node instanceof UnixFsNode.File file) {
            long first = selection.first < 0 ? Math.max(0, file.bytes() + selection.first) : selection.first;
            long last = selection.last < 0 ? file.bytes() + selection.last : Math.min(file.bytes() - 1, selection.last);
            return first > last ? block(cid, block) : new FileRange(first, last + 1, file.bytes()).visit(cid, block);
        }
        return node instanceof UnixFsNode.Shard ? new Shards().visit(cid, block) : block(cid, block);
    }

    private final class Everything implements DagWalk.Visitor {
        @Override
        public List<DagWalk.Child> visit(Cid cid, ByteBuffer block) {
            write(cid, block);
            return DagWalk.Child.all(UnixFs.links(cid, block), this);
        }

        @Override
        public boolean visitsOnce() {
            return !selection.duplicates;
        }
    }

    /** Visits the shards of a directory, but not its entries. */
    private final class Shards implements DagWalk.Visitor {
        @Override
        public List<DagWalk.Child> visit(Cid cid, ByteBuffer block) {
            write(cid, block);
            UnixFsNode.Shard shard = UnixFs.asShard(cid, fs.decode(cid, block));
            int prefix = Hamt.prefixLength(shard.fanout());
            return DagWalk.Child.all(
                    shard.links().stream()
                            .filter(link -> link.name().length() == prefix)
                            .toList(),
                    this);
        }

        @Override
        public boolean visitsOnce() {
            return !selection.duplicates;
        }
    }

    /** Visits the blocks that hold the bytes from {@code from} up to but excluding {@code to} of a part of a file. */
    private final class FileRange implements DagWalk.Visitor {
        private final long from;
        private final long to;
        private final long bytes;

        FileRange(long from, long to, long bytes) {
            this.from = from;
            this.to = to;
            this.bytes = bytes;
        }

        @Override
        public List<DagWalk.Child> visit(Cid cid, ByteBuffer block) {
            write(cid, block);
            UnixFsNode.File part = fs.filePart(cid, block, bytes);
            List<DagWalk.Child> children = new ArrayList<>();
            long at = part.data().remaining();
            for (int child = 0; child < part.childBytes().length && at < to; child++) {
                long size = part.childBytes()[child];
                if (size > 0 && at + size > from) {
                    children.add(new DagWalk.Child(
                            part.links().get(child),
                            new FileRange(Math.max(0, from - at), Math.min(size, to - at), size)));
                }
                at += size;
            }
            return children;
        }

        /** A part at an edge of the range may occur again, and other blocks of it may be needed there. */
        @Override
        public boolean visitsOnce() {
            return !selection.duplicates && from == 0 && to == bytes;
        }
    }
}
