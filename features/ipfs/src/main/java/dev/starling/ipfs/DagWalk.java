package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.exchange.Session;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.ipld.Link;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Visits the blocks of a DAG in depth-first order, as a CAR file lists them, while it fetches the following blocks ahead. It follows
 * the links of dag-pb, DAG-CBOR and DAG-JSON.
 */
final class DagWalk {
    private static final int READ_AHEAD_BLOCKS = 1024;
    /** The read-ahead of one level may take the limit for all levels divided by this number. */
    private static final int LEVELS = 3;
    /** The blocks that were fetched ahead at all levels together stay below this. */
    private static final long HELD_BYTES_MAX = 48 << 20;

    private static final int OPEN_LINKS_MAX = 1 << 20;
    private static final int SCAN_INTERVAL = 4;

    /** Handles a block, and chooses the links that the walk follows from it. */
    interface Visitor {
        List<Child> visit(Cid cid, ByteBuffer block);

        /** Returns whether a block is skipped if another such visitor has had it. */
        default boolean visitsOnce() {
            return false;
        }
    }

    /** A link to follow, with the visitor for its block. */
    record Child(Link link, Visitor visitor) {
        static List<Child> all(List<Link> links, Visitor visitor) {
            return links.stream().map(link -> new Child(link, visitor)).toList();
        }
    }

    private static final class Step {
        final Cid cid;
        final Visitor visitor;
        final int depth;
        /** The expected size, and the true size once the block has arrived. */
        int bytes;

        boolean requested;
        boolean obsolete;

        @Nullable
        ByteBuffer block;

        Step(Child child, int depth) {
            cid = child.link().cid();
            visitor = child.visitor();
            bytes = Session.expectedBytes(child.link().dagBytes());
            this.depth = depth;
        }
    }

    private final UnixFs fs;
    private final boolean keep;
    private final Deque<Step> stack = new ArrayDeque<>();
    private final Set<Bytes> visited = new HashSet<>();
    private long visits;
    private long heldBytes;
    /** The part of {@link #HELD_BYTES_MAX} that the memory budget allows. */
    private long allowedBytes;

    private DagWalk(UnixFs fs, boolean keep) {
        this.fs = fs;
        this.keep = keep;
    }

    /** Passes each distinct block to the visitor, including those with an identity hash. Nothing is cached. */
    static void run(UnixFs fs, Link root, BiConsumer<Cid, ByteBuffer> visitor) {
        run(
                fs,
                root,
                /* keep= */ false,
                new Visitor() {
                    @Override
                    public List<Child> visit(Cid cid, ByteBuffer block) {
                        visitor.accept(cid, block);
                        return Child.all(UnixFs.links(cid, block), this);
                    }

                    @Override
                    public boolean visitsOnce() {
                        return true;
                    }
                });
    }

    /**
     * Walks the part of a DAG that the visitors choose.
     *
     * @param keep whether the blocks go into the cache
     */
    static void run(UnixFs fs, Link root, boolean keep, Visitor visitor) {
        new DagWalk(fs, keep).walk(new Child(root, visitor));
    }

    private void walk(Child root) {
        stack.push(new Step(root, 0));
        long totalBytes = 0;
        while (!stack.isEmpty()) {
            Step step = stack.getFirst();
            ByteBuffer block = !step.visitor.visitsOnce() || visited.add(step.cid.bytes()) ? await(step) : null;
            stack.pop();
            step.obsolete = true;
            heldBytes -= step.requested ? step.bytes : 0;
            if (block != null) {
                totalBytes += block.remaining();
                fs.checkBytes(totalBytes);
                fs.checkDistinctBlocks(visits, totalBytes);
                push(step, step.visitor.visit(step.cid, block));
            }
        }
    }

    private void push(Step parent, List<Child> children) {
        fs.checkLinks(parent.cid, children.size());
        for (Child child : children.reversed()) {
            // A file may be as deep again as the directory that holds it.
            fs.checkDepth(parent.depth / 2 + 1L);
            stack.push(new Step(child, parent.depth + 1));
        }
        if (stack.size() > OPEN_LINKS_MAX) {
            throw UnixFs.tooLarge("the content has more than " + OPEN_LINKS_MAX
                    + " open links at once (links to blocks that are not fetched yet), which is Starling's limit");
        }
    }

    private ByteBuffer await(Step step) {
        visits++;
        if (!step.requested) {
            request(step);
            readAhead();
        } else if (visits % SCAN_INTERVAL == 0) {
            readAhead();
        }
        while (step.block == null) {
            fs.session.deliverNext();
        }
        return step.block;
    }

    private void readAhead() {
        allowedBytes = fs.session.readAheadBytes(HELD_BYTES_MAX, heldBytes);
        int blocks = 0;
        long bytes = 0;
        for (Step step : stack) {
            bytes += step.bytes;
            if (++blocks > READ_AHEAD_BLOCKS
                    || bytes > allowedBytes / LEVELS
                    || heldBytes + step.bytes > allowedBytes) {
                break;
            }
            if (!step.requested && !step.obsolete) {
                step.obsolete = step.visitor.visitsOnce() && visited.contains(step.cid.bytes());
                if (!step.obsolete) {
                    request(step);
                }
            }
        }
    }

    private void request(Step step) {
        step.requested = true;
        heldBytes += step.bytes;
        fs.session.request(step.cid, step.bytes, keep, block -> {
            if (step.obsolete) {
                return;
            }
            heldBytes -= step.bytes;
            step.bytes = block.remaining();
            // A block that is larger than its link claimed is dropped if there is no room, and requested again
            // in its turn.
            step.requested = heldBytes + step.bytes <= allowedBytes || step.equals(stack.peek());
            if (step.requested) {
                heldBytes += step.bytes;
                step.block = Blocks.compact(block);
            }
        });
    }
}
