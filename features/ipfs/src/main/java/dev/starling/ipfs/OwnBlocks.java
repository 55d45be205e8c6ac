package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.ipfs.exchange.LocalBlocks;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All blocks that a peer has: those of content that is served in place, and those in its store. A range of a file is hashed every time it is
 * read, so a file that has changed is never served under its old CID. Thread-safe.
 */
final class OwnBlocks implements LocalBlocks {
    /** One root remembers at most this many files that contain the same block. */
    private static final int COPIES_MAX = 4;

    /** One place of a block, in a list that begins with the newest. Many versions of a folder may share the block. */
    private static final class Holder {
        final Cid root;
        final Placement placement;
        /** Stays as it is when this holder is removed, because a reader may be passing through. */
        volatile @Nullable Holder older;

        @Nullable
        Holder newer;

        Holder(Cid root, Placement placement) {
            this.root = root;
            this.placement = placement;
        }
    }

    private final ProtocolHost host;
    private final BlockStore store;
    private final Consumer<String> warnings;
    /** The newest holder of each block. Changes hold this object's monitor. */
    private final Map<Multihash, Holder> holders = new ConcurrentHashMap<>();

    private final Map<Cid, List<Holder>> roots = new HashMap<>();
    /** The placements that failed their last read. They are tried again, because a file may come back. */
    private final Set<Placement> failing = ConcurrentHashMap.newKeySet();

    private final Set<Source.File> reported = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean storeFailureReported = new AtomicBoolean();

    OwnBlocks(ProtocolHost host, BlockStore store, Consumer<String> warnings) {
        this.host = host;
        this.store = store;
        this.warnings = warnings;
    }

    /** Serves the blocks of a root in place, instead of those that the same root had before. Returns their hashes. */
    synchronized List<Multihash> place(Cid root, List<Placement> placements) {
        displace(root);
        List<Multihash> hashes = new ArrayList<>();
        List<Holder> added = new ArrayList<>();
        for (Placement placement : placements) {
            Holder newest = holders.get(placement.hash());
            int copies = 0;
            boolean distinct = true;
            for (Holder own = newest; own != null && own.root.equals(root); own = own.older) {
                copies++;
                distinct &= isInAnotherFile(own.placement, placement);
            }
            if (copies == 0) {
                hashes.add(placement.hash());
            }
            if (copies < COPIES_MAX && distinct) {
                Holder holder = new Holder(root, placement);
                holder.older = newest;
                if (newest != null) {
                    newest.newer = holder;
                }
                holders.put(placement.hash(), holder);
                added.add(holder);
            }
        }
        roots.put(root, added);
        return hashes;
    }

    private static boolean isInAnotherFile(Placement first, Placement second) {
        return first instanceof Placement.InFile one
                && second instanceof Placement.InFile other
                && !one.file().equals(other.file());
    }

    /** Stops serving the blocks of a root in place, and returns whether it was served. */
    synchronized boolean displace(Cid root) {
        List<Holder> own = roots.remove(root);
        for (Holder holder : own == null ? List.<Holder>of() : own) {
            Holder older = holder.older;
            if (older != null) {
                older.newer = holder.newer;
            }
            if (holder.newer != null) {
                holder.newer.older = older;
            } else {
                holders.compute(holder.placement.hash(), (same, removed) -> older);
            }
            if (holder.placement instanceof Placement.InFile range) {
                failing.remove(range);
                reported.remove(range.file());
            }
        }
        return own != null;
    }

    @Override
    public int size(Multihash hash) {
        ByteBuffer implied = Blocks.implied(hash);
        if (implied != null) {
            return implied.remaining();
        }
        Holder newest = holders.get(hash);
        if (newest == null) {
            return store.size(hash);
        }
        return switch (newest.placement) {
            case Placement.InMemory node -> node.block().remaining();
            case Placement.InFile range -> failing.isEmpty() || !failing.contains(range) ? range.blockBytes() : 0;
        };
    }

    @Override
    public @Nullable ByteBuffer read(Multihash hash) {
        ByteBuffer block = Blocks.implied(hash);
        for (Holder holder = holders.get(hash); block == null && holder != null; holder = holder.older) {
            block = switch (holder.placement) {
                case Placement.InMemory node -> node.block();
                case Placement.InFile range -> readVerified(range);
            };
        }
        return block == null ? readStored(hash) : block;
    }

    private @Nullable ByteBuffer readVerified(Placement.InFile range) {
        String problem;
        try {
            ByteBuffer block = range.read();
            if (Blocks.matches(range.hash(), block)) {
                if (!failing.isEmpty()) {
                    failing.remove(range);
                }
                return block;
            }
            problem = range.file().name() + " has changed since it was added";
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.STORAGE) {
                throw e;
            }
            problem = e.getMessage();
        }
        host.incrementCounter("ipfs-file-changed");
        failing.add(range);
        if (reported.add(range.file())) {
            warnings.accept(problem + "; the affected blocks are no longer served, so add it again");
        }
        return null;
    }

    private @Nullable ByteBuffer readStored(Multihash hash) {
        try {
            return store.read(
                    hash, () -> storeFailed("the block store has lost or damaged the block " + Cid.v1(Cid.RAW, hash)));
        } catch (PeerException e) {
            storeFailed(String.valueOf(e.getMessage()));
            return null;
        }
    }

    /** Caches a block if there is room, and returns whether the store has it. A cache that fails does not fail the retrieval. */
    boolean cache(Multihash hash, ByteBuffer block) {
        try {
            return store.put(hash, block);
        } catch (PeerException e) {
            storeFailed(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void storeFailed(String problem) {
        host.incrementCounter("ipfs-store-failed");
        if (!storeFailureReported.getAndSet(true)) {
            warnings.accept(problem + "; further failures of the block store are only counted");
        }
    }
}
