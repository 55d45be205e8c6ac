package dev.starling.internal.torrent.client;

import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.metainfo.PieceHash;
import dev.starling.internal.torrent.wire.WireCodec;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.transfer.Store;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The disk I/O of a torrent. One task writes the received blocks in order and verifies complete pieces. A piece whose
 * blocks arrive in order is hashed as they arrive and not read again.
 */
final class TorrentDisk {
    /** The size of the write queue at which connections stop reading. */
    static final long BEHIND_BYTES = 4 << 20;

    private static final long CAUGHT_UP_BYTES = 2 << 20;
    private static final int READ_BYTES = 1 << 20;
    /** The maximum size of one write that combines contiguous blocks. */
    private static final int TOGETHER_BYTES = WireCodec.LONG_BLOCK_BYTES;

    /** Receives results on the disk task's thread. */
    interface Listener {
        void checked(int piece, boolean right);

        /** Reports that the files cannot be written or read. */
        void broken(PeerException why);
    }

    private final World world;
    private final Metainfo torrent;
    private final Store.Part files;
    private final StorageOffsets offsets;
    private final BlockReader reader;
    private final BlockBufferPool arrays;
    private final Listener listener;
    /** The queued operations, in order. */
    private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();

    private boolean working;
    private long waitingBytes;
    private final List<PeerLink> heldBack = new ArrayList<>();

    /** The running hashes of the pieces whose blocks have arrived in order so far. */
    private final Map<Integer, RunningHash> chains = new HashMap<>();

    /** The contiguous blocks that have not been written yet. It is allocated for the first block. */
    private @Nullable ByteBuffer gathered;

    private long gatheredAt;
    private int gatheredBytes;

    private static final class RunningHash {
        final PieceHash hash;
        int next;

        RunningHash(PieceHash hash) {
            this.hash = hash;
        }
    }

    TorrentDisk(World world, Metainfo torrent, Store.Part files, BlockBufferPool arrays, Listener listener) {
        this.world = world;
        this.torrent = torrent;
        this.files = files;
        this.listener = listener;
        this.arrays = arrays;
        offsets = new StorageOffsets(torrent);
        reader = new BlockReader(torrent, files, offsets);
    }

    private void enqueue(Runnable job, int bytes) {
        synchronized (jobs) {
            jobs.add(job);
            waitingBytes += bytes;
            if (working) {
                return;
            }
            working = true;
        }
        try {
            world.spawn("files of " + torrent.name(), this::work);
        } catch (PeerException worldClosed) {
            // The files still have to be closed.
            work();
        }
    }

    private void work() {
        while (true) {
            Runnable job;
            synchronized (jobs) {
                job = jobs.poll();
                if (job == null) {
                    working = false;
                    return;
                }
            }
            try {
                job.run();
            } catch (PeerException e) {
                listener.broken(e);
            }
        }
    }

    private void done(int bytes) {
        List<PeerLink> further = List.of();
        synchronized (jobs) {
            waitingBytes -= bytes;
            if (waitingBytes < CAUGHT_UP_BYTES && !heldBack.isEmpty()) {
                further = List.copyOf(heldBack);
                heldBack.clear();
            }
        }
        further.forEach(PeerLink::resume);
    }

    /** Tests whether the write queue is over its limit. */
    boolean isBehind() {
        synchronized (jobs) {
            return waitingBytes >= BEHIND_BYTES;
        }
    }

    /** Tests whether the write queue is over its limit, and if so resumes the link when it has drained. */
    boolean holdsBack(PeerLink link) {
        synchronized (jobs) {
            if (waitingBytes < BEHIND_BYTES) {
                return false;
            }
            heldBack.add(link);
            return true;
        }
    }

    void write(WireMessage.Data data) {
        enqueue(
                () -> {
                    try {
                        hash(data);
                        gather(data);
                    } finally {
                        arrays.release(data.bytes());
                        done(data.length());
                    }
                },
                data.length());
    }

    private void gather(WireMessage.Data data) {
        long position = (long) data.piece() * torrent.pieceBytes() + data.begin();
        if (position != gatheredAt + gatheredBytes || gatheredBytes + data.length() > TOGETHER_BYTES) {
            writeGathered();
            gatheredAt = position;
        }
        if (gathered == null) {
            gathered = ByteBuffer.allocateDirect(TOGETHER_BYTES);
        }
        gathered.put(gatheredBytes, data.bytes(), data.offset(), data.length());
        gatheredBytes += data.length();
    }

    private void writeGathered() {
        ByteBuffer blocks = gathered;
        long position = gatheredAt;
        int bytes = gatheredBytes;
        gatheredAt += bytes;
        gatheredBytes = 0;
        if (blocks != null) {
            offsets.forEachSlice(
                    position, bytes, (at, offset, length) -> files.write(at, blocks.slice(offset, length)));
        }
    }

    private void hash(WireMessage.Data data) {
        RunningHash chain =
                data.begin() == 0 ? new RunningHash(torrent.hashOf(data.piece())) : chains.get(data.piece());
        if (chain != null && chain.next == data.begin()) {
            chain.hash.update(data.bytes(), data.offset(), data.length());
            chain.next += data.length();
            chains.put(data.piece(), chain);
        }
    }

    /** Verifies a piece after the queued writes. */
    void check(int piece) {
        enqueue(
                () -> {
                    writeGathered();
                    RunningHash chain = chains.remove(piece);
                    boolean right = (chain != null && chain.next == torrent.bytesOf(piece))
                            ? torrent.isPiece(piece, chain.hash.end().backingArray())
                            : verify(piece, new byte[READ_BYTES]);
                    if (right) {
                        files.markComplete(piece);
                    }
                    listener.checked(piece, right);
                },
                0);
    }

    private boolean verify(int piece, byte[] buffer) {
        PieceHash hash = torrent.hashOf(piece);
        int bytes = torrent.bytesOf(piece);
        for (int at = 0; at < bytes; at += buffer.length) {
            int count = Math.min(buffer.length, bytes - at);
            read((long) piece * torrent.pieceBytes() + at, buffer, 0, count);
            hash.update(buffer, 0, count);
        }
        return torrent.isPiece(piece, hash.end().backingArray());
    }

    /**
     * Verifies the pieces that an earlier attempt recorded.
     *
     * @param progress called for each piece
     */
    BitSet checkAll(Consumer<Integer> progress) {
        BitSet there = files.present();
        there.clear(torrent.pieces(), Math.max(torrent.pieces(), there.length()));
        BitSet right = new BitSet();
        byte[] buffer = new byte[READ_BYTES];
        for (int piece = there.nextSetBit(0); piece >= 0; piece = there.nextSetBit(piece + 1)) {
            if (verify(piece, buffer)) {
                right.set(piece);
            }
            progress.accept(piece);
        }
        return right;
    }

    private void read(long position, byte[] into, int offset, int length) {
        StorageOffsets.clear(into, offset, length);
        offsets.forEachSlice(position, length, (at, from, count) -> files.read(at, into, offset + from, count));
    }

    /** Returns the reader for uploads. */
    BlockReader reader() {
        return reader;
    }

    /** Gives the files their final names after the queued writes. */
    void finish(Consumer<String> where) {
        enqueue(arrays::clear, 0);
        enqueue(() -> where.accept(files.finish()), 0);
    }

    /** Closes the files after the queued writes. */
    void close(Runnable done) {
        enqueue(files::close, 0);
        enqueue(done, 0);
    }
}
