package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.internal.ipfs.unixfs.DagBuilder;
import dev.starling.internal.ipfs.unixfs.Layout;
import dev.starling.internal.ipfs.unixfs.UnixFsCodec;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Turns a source into a DAG. The chunks of all files are hashed in parallel, and only their hashes and the inner nodes stay in memory. */
final class Importer {
    /** The number does not depend on the machine, so that a simulation does not either. */
    private static final int THREADS = 8;

    private static final long PARALLEL_BYTES_MIN = 4 << 20;
    private static final int PARALLEL_FILES_MIN = 256;
    private static final int LEAF_OVERHEAD_BYTES = 32;
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(10);

    private sealed interface Plan {
        record OfFile(Source.File file, DagBuilder.Part[] leaves) implements Plan {}

        record OfDirectory(Map<Bytes, Plan> entries) implements Plan {}

        record OfSymlink(Bytes target) implements Plan {}
    }

    private record Chunk(Plan.OfFile plan, int index) {}

    private final ProtocolHost host;
    private final Layout layout;
    private final List<Plan.OfFile> files = new ArrayList<>();
    private final List<Placement> placements = new ArrayList<>();
    private long totalBytes;

    // The following fields are guarded by this object.
    private int nextFile;
    private int nextChunk;

    Importer(ProtocolHost host, Layout layout) {
        this.host = host;
        this.layout = layout;
    }

    /** Returns the blocks of the content that {@link #run} has imported. */
    List<Placement> placements() {
        return placements;
    }

    Cid run(Source source) {
        Plan plan = plan(source, 0);
        hashAll();
        try {
            return build(
                            plan,
                            new DagBuilder(
                                    layout, (cid, block) -> placements.add(new Placement.InMemory(cid.hash(), block))))
                    .cid();
        } catch (IllegalArgumentException e) {
            throw new PeerException(PeerException.Code.UNSUPPORTED, String.valueOf(e.getMessage()), e);
        }
    }

    /** Imports a stream as one file, and passes every block to {@code sink}. */
    static Cid stream(InputStream in, Layout layout, BiConsumer<Cid, ByteBuffer> sink) throws IOException {
        List<DagBuilder.Part> leaves = new ArrayList<>();
        byte[] chunk = in.readNBytes(layout.chunkBytes());
        do {
            byte[] content = chunk;
            ByteBuffer block = layout.rawLeaves()
                    ? ByteBuffer.wrap(content)
                    : UnixFsCodec.leaf(
                            UnixFsCodec.FILE, content.length, ByteBuffer::allocate, into -> into.put(content));
            leaves.add(DagBuilder.leaf(layout, block, content.length));
            sink.accept(leaves.getLast().link().cid(), block);
            chunk = in.readNBytes(layout.chunkBytes());
        } while (chunk.length > 0);
        return new DagBuilder(layout, sink).file(leaves).cid();
    }

    private Plan plan(Source source, int depth) {
        if (depth > DagLimits.DEFAULT.depthMax()) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "the directories are nested more than " + (depth - 1) + " levels deep; add a subfolder instead");
        }
        return switch (source) {
            case Source.Symlink(Bytes target) -> new Plan.OfSymlink(target);
            case Source.File file -> {
                int chunks = Math.toIntExact(Math.max(1, Math.ceilDiv(file.bytes(), layout.chunkBytes())));
                totalBytes += file.bytes();
                files.add(new Plan.OfFile(file, new DagBuilder.Part[chunks]));
                yield files.getLast();
            }
            case Source.Directory directory -> {
                Map<Bytes, Plan> entries = new LinkedHashMap<>();
                for (Map.Entry<Bytes, Source> entry : directory.entries().entrySet()) {
                    if (!UnixFs.isValidName(entry.getKey().text())) {
                        throw new IllegalArgumentException("\"" + entry.getKey().text()
                                + "\" is not a valid name of an entry in an IPFS directory; rename it");
                    }
                    entries.put(entry.getKey(), plan(entry.getValue(), depth + 1));
                }
                yield new Plan.OfDirectory(entries);
            }
        };
    }

    private void hashAll() {
        int threads = totalBytes < PARALLEL_BYTES_MIN && files.size() < PARALLEL_FILES_MIN ? 0 : THREADS - 1;
        List<Pending<Optional<RuntimeException>>> started = new CopyOnWriteArrayList<>();
        for (int thread = 0; thread < threads; thread++) {
            host.spawn("ipfs hashing", () -> {
                Pending<Optional<RuntimeException>> result = host.pending();
                started.add(result);
                result.complete(hashChunks());
            });
        }
        Optional<RuntimeException> failure = hashChunks();
        // A thread that starts after this point finds no chunk, and each of the others has at most one left.
        for (Pending<Optional<RuntimeException>> result : started) {
            Optional<RuntimeException> other = result.await(READ_TIMEOUT)
                    .orElseThrow(
                            () -> new PeerException(
                                    PeerException.Code.STORAGE,
                                    "a file could not be read within 10 minutes; check the disk or the network share that holds it"));
            failure = failure.or(() -> other);
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private Optional<RuntimeException> hashChunks() {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(totalBytes, layout.chunkBytes()) + LEAF_OVERHEAD_BYTES);
        try {
            for (Chunk chunk = takeChunk(); chunk != null; chunk = takeChunk()) {
                if (Thread.currentThread().isInterrupted()) {
                    throw new PeerException(
                            PeerException.Code.INTERRUPTED,
                            "the import was interrupted, so nothing was added",
                            new InterruptedException());
                }
                Source.File file = chunk.plan().file();
                long offset = (long) chunk.index() * layout.chunkBytes();
                int bytes = (int) Math.min(layout.chunkBytes(), file.bytes() - offset);
                ByteBuffer block = buffer.slice(0, bytes);
                if (layout.rawLeaves()) {
                    file.read(offset, block.slice());
                } else {
                    block = UnixFsCodec.leaf(
                            UnixFsCodec.FILE, bytes, size -> buffer.slice(0, size), into -> file.read(offset, into));
                }
                chunk.plan().leaves()[chunk.index()] = DagBuilder.leaf(layout, block, bytes);
            }
            return Optional.empty();
        } catch (RuntimeException e) {
            skipRemainingChunks();
            return Optional.of(e);
        }
    }

    private synchronized @Nullable Chunk takeChunk() {
        if (nextFile == files.size()) {
            return null;
        }
        Chunk chunk = new Chunk(files.get(nextFile), nextChunk++);
        if (nextChunk == chunk.plan().leaves().length) {
            nextFile++;
            nextChunk = 0;
        }
        return chunk;
    }

    private synchronized void skipRemainingChunks() {
        nextFile = files.size();
    }

    private Link build(Plan plan, DagBuilder builder) {
        return switch (plan) {
            case Plan.OfSymlink(Bytes target) -> builder.symlink(target);
            case Plan.OfFile(Source.File file, DagBuilder.Part[] leaves) -> {
                file.checkUnchanged();
                long offset = 0;
                for (DagBuilder.Part leaf : leaves) {
                    Link link = leaf.link();
                    placements.add(new Placement.InFile(
                            link.cid().hash(), file, offset, (int) leaf.contentBytes(), (int) link.dagBytes()));
                    offset += leaf.contentBytes();
                }
                yield builder.file(Arrays.asList(leaves));
            }
            case Plan.OfDirectory(Map<Bytes, Plan> entries) -> {
                List<Link> links = new ArrayList<>(entries.size());
                for (Map.Entry<Bytes, Plan> entry : entries.entrySet()) {
                    links.add(build(entry.getValue(), builder).named(entry.getKey()));
                }
                yield builder.directory(links);
            }
        };
    }
}
