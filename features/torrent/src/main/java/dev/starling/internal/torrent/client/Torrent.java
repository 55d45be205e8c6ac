package dev.starling.internal.torrent.client;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.host.runner.MachineRunner;
import dev.starling.internal.host.runner.RunnerLimitLog;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.swarm.TorrentEvent;
import dev.starling.internal.torrent.swarm.TorrentInput;
import dev.starling.internal.torrent.swarm.TorrentMachine;
import dev.starling.internal.torrent.swarm.TorrentOutput;
import dev.starling.internal.torrent.wire.WireCodec;
import dev.starling.internal.torrent.wire.WireHandshake;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.net.torrent.TorrentSource;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.transfer.Store;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One torrent that a {@link TorrentEngine} downloads or seeds. Thread-safe. No method blocks; the results are
 * {@link Pending}.
 */
public final class Torrent implements AutoCloseable {
    /**
     * A snapshot of a torrent's progress.
     *
     * @param pieces the number of pieces, or 0 while the metadata is unknown
     * @param have the number of verified pieces
     * @param looked the number of existing pieces that the initial check has examined
     * @param haveBytes the size of the verified pieces
     * @param state the statistics, at most one second old
     * @param wrong the number of pieces that failed verification
     * @param banned the peers that were banned for sending corrupt pieces
     */
    public record Progress(
            int pieces,
            int have,
            int looked,
            long haveBytes,
            TorrentEvent.State state,
            int wrong,
            List<Endpoint> banned) {}

    /** The number of queued inputs beyond which connections stop reading. */
    private static final int WAITING_MAX = 256;

    private static final Duration CATCHING_UP = Duration.ofMillis(1);
    private static final Duration WRITING = Duration.ofMillis(100);

    private final World world;
    private final Function<Metainfo, Store.Part> opens;
    private final ClientServices dials;
    private final MachineRunner<TorrentInput, TorrentOutput> run;
    private final Map<Integer, PeerLink> links = new ConcurrentHashMap<>();
    private final Map<PeerLink, Integer> numbers = new ConcurrentHashMap<>();
    private final Map<Integer, UploadQueue> uploadQueues = new ConcurrentHashMap<>();
    private final AtomicInteger nextNumber = new AtomicInteger();
    private final AtomicBoolean opening = new AtomicBoolean();
    private final Pending<Metainfo> described;
    private final Pending<Integer> checked;
    private final Pending<String> complete;
    private final Pending<String> over;
    private final Pending<Boolean> announced;
    private final Pending<Boolean> filesClosed;
    /** Whether the torrent was complete at the start, in which case trackers must not count a download. */
    private volatile boolean completeAtStart;

    private volatile long keptBytes;

    private final Consumer<Torrent> completed;
    private final BlockBufferPool arrays = new BlockBufferPool(2 * TorrentDisk.BEHIND_BYTES);
    private final Swarm swarm = new Swarm();
    private final WebSeeds webSeeds;
    private final PeerLimitReport peerLimit;

    private volatile @Nullable TorrentDisk disk;
    private volatile @Nullable Metainfo torrent;
    private volatile boolean finished;
    private volatile boolean closed;
    private final ProgressTracker tracker = new ProgressTracker();
    private final AtomicInteger dialCount = new AtomicInteger();
    private final AtomicInteger unreachable = new AtomicInteger();

    /** The client's services for a torrent. */
    interface ClientServices {
        void dial(Torrent torrent, Endpoint at);

        /** Adds a DHT node that a peer has advertised. */
        void node(Endpoint at);

        /** Fetches a byte range of a URL. It blocks. */
        byte[] fetch(String address, long begin, int bytes);

        RunnerLimitLog peerLimitLog();
    }

    /**
     * Joins the swarm.
     *
     * @param opens opens the files, on a handler's thread
     * @param unwanted returns the pieces that are not downloaded
     * @param completed called once when the download is complete
     */
    Torrent(
            World world,
            TorrentConfig config,
            Bytes infoHash,
            Bytes peerId,
            RandomGenerator random,
            Function<Metainfo, Store.Part> opens,
            Function<Metainfo, BitSet> unwanted,
            ClientServices dials,
            Consumer<Torrent> completed) {
        this.world = world;
        this.opens = opens;
        this.dials = dials;
        this.completed = completed;
        described = world.pending();
        checked = world.pending();
        complete = world.pending();
        over = world.pending();
        announced = world.pending();
        filesClosed = world.pending();
        TorrentMachine machine = new TorrentMachine(config, infoHash, peerId, unwanted);
        peerLimit = new PeerLimitReport(machine, dials.peerLimitLog());
        run = new MachineRunner<>(world, machine, new TorrentInput.Tick(), random, this::perform);
        webSeeds = new WebSeeds(world, this::fetch, run::submitUnbounded, nextNumber::getAndIncrement);
        run.start("a swarm");
    }

    /** Fetches from a web seed, after waiting for the disk to catch up. */
    private byte[] fetch(String address, long begin, int bytes) {
        TorrentDisk files = disk;
        while (files != null && files.isBehind() && !closed) {
            world.<Boolean>pending().await(WRITING);
        }
        return dials.fetch(address, begin, bytes);
    }

    // ---- inputs

    /** Sets the metadata and opens the files. Only the first call has an effect. */
    void describe(Metainfo known) {
        if (!opening.compareAndSet(false, true)) {
            return;
        }
        run.submitUnbounded(new TorrentInput.Known(known));
        world.spawn("looks at " + known.name(), () -> {
            try {
                open(known);
            } catch (PeerException e) {
                fail(e);
            } finally {
                if (disk == null) {
                    filesClosed.complete(true);
                }
            }
        });
    }

    private void open(Metainfo known) {
        if (!known.canBeFetched()) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "\"" + known.name()
                            + "\" is a version 2 torrent, whose piece hashes are not available through a magnet link; use its torrent file");
        }
        torrent = known;
        described.complete(known);
        TorrentDisk opened = new TorrentDisk(world, known, opens.apply(known), arrays, new Disk());
        disk = opened;
        if (closed) {
            opened.close(() -> filesClosed.complete(true));
            return;
        }
        BitSet there = opened.checkAll(piece -> tracker.onExamined());
        there.stream().forEach(piece -> tracker.onVerified(piece, known.bytesOf(piece)));
        keptBytes = there.stream().mapToLong(known::bytesOf).sum();
        completeAtStart = there.cardinality() == known.pieces();
        checked.complete(there.cardinality());
        run.submitUnbounded(new TorrentInput.Opened(known, there));
        if (!completeAtStart) {
            webSeeds.begin(known);
        }
    }

    /** Adds web seeds that the metadata does not name; call it before any peer is known. */
    void addWebSeeds(List<String> urls) {
        webSeeds.add(urls);
    }

    /** Returns the state of the web seeds and a summary of the peers. */
    List<TorrentSource> sources() {
        List<TorrentSource> all = new ArrayList<>(webSeeds.sources());
        String status = links.size() + " connected; " + dialCount.get() + " dialed, of which " + unreachable.get()
                + " could not be reached" + peerLimit.status();
        all.add(new TorrentSource("peers", "", status, false));
        return all;
    }

    /** Returns how many bytes of valid pieces were already there at the start; 0 until {@link #whenInitialCheckDone} completes. */
    public long resumedBytes() {
        return keptBytes;
    }

    private void fail(PeerException why) {
        described.fail(why);
        checked.fail(why);
        complete.fail(why);
        over.fail(why);
    }

    /**
     * Adds the addresses of peers.
     *
     * @param own whether the user named them, which exempts them from the filter for private addresses
     */
    public void addPeers(List<Endpoint> peers, boolean own) {
        run.submitUnbounded(new TorrentInput.Found(peers, own));
    }

    /** Records that the first announce has completed or failed. */
    void announced() {
        announced.complete(true);
    }

    void notReached(Endpoint at) {
        unreachable.incrementAndGet();
        run.submitUnbounded(new TorrentInput.NotReached(at));
    }

    /** Adds a connection that has completed its handshake. */
    PeerLink.Swarm linked(PeerLink link, Endpoint at, boolean dialed, WireHandshake theirs) {
        int number = nextNumber.getAndIncrement();
        links.put(number, link);
        numbers.put(link, number);
        run.submitUnbounded(new TorrentInput.Linked(number, at, dialed, theirs));
        return swarm;
    }

    private final class Swarm implements PeerLink.Swarm {
        private int number(PeerLink link) {
            return numbers.getOrDefault(link, -1);
        }

        @Override
        public byte[] array(int length) {
            return arrays.take(length);
        }

        @Override
        public void received(PeerLink link, WireMessage message) {
            run.submitUnbounded(new TorrentInput.Received(number(link), message));
        }

        @Override
        public void served(PeerLink link, int bytes) {
            run.submitUnbounded(new TorrentInput.Served(number(link), bytes));
        }

        @Override
        public boolean isBehind(PeerLink link) {
            if (run.waiting() > WAITING_MAX) {
                link.resumeAfter(CATCHING_UP);
                return true;
            }
            TorrentDisk known = disk;
            return known != null && known.holdsBack(link);
        }

        @Override
        public void closed(PeerLink link) {
            Integer number = numbers.remove(link);
            if (number != null) {
                links.remove(number);
                uploadQueues.remove(number);
                run.submitUnbounded(new TorrentInput.Unlinked(number));
            }
        }
    }

    private final class Disk implements TorrentDisk.Listener {
        @Override
        public void checked(int piece, boolean right) {
            run.submitUnbounded(new TorrentInput.Checked(piece, right));
        }

        @Override
        public void broken(PeerException why) {
            Torrent.this.broken(why);
        }
    }

    private void broken(PeerException why) {
        fail(why);
        close();
    }

    // ---- the machine's outputs

    private void perform(TorrentOutput output) {
        TorrentDisk files = disk;
        switch (output) {
            case TorrentOutput.Send out -> {
                PeerLink to = links.get(out.peer());
                if (to != null) {
                    to.send(WireCodec.encode(out.message()));
                } else {
                    webSeeds.onMessage(out.peer(), out.message());
                }
            }
            case TorrentOutput.Serve out ->
                uploadQueues.computeIfAbsent(out.peer(), UploadQueue::new).add(out.block());
            case TorrentOutput.Write out -> {
                if (files != null) {
                    files.write(out.data());
                }
            }
            case TorrentOutput.Check out -> {
                if (files != null) {
                    files.check(out.piece());
                }
            }
            case TorrentOutput.Dial out -> {
                dialCount.incrementAndGet();
                dials.dial(this, out.at());
            }
            case TorrentOutput.Drop out -> {
                peerLimit.update();
                webSeeds.dropped(out.peer(), out.reason(), !finished);
                uploadQueues.remove(out.peer());
                PeerLink gone = links.remove(out.peer());
                if (gone != null) {
                    numbers.remove(gone);
                    gone.abort();
                }
            }
            case TorrentOutput.Notify out -> onEvent(out.event());
        }
    }

    private void onEvent(TorrentEvent event) {
        switch (event) {
            case TorrentEvent.Described e -> describe(e.torrent());
            case TorrentEvent.Useless e -> fail(new PeerException(PeerException.Code.PROTOCOL, e.reason()));
            case TorrentEvent.Got e -> {
                Metainfo known = torrent;
                tracker.onVerified(e.piece(), known == null ? 0 : known.bytesOf(e.piece()));
            }
            case TorrentEvent.Complete e -> {
                finished = true;
                TorrentDisk files = disk;
                if (files != null) {
                    // Trackers count completed downloads (BEP 3). They are notified first, because a caller that waits
                    // for completion may close at once.
                    if (!completeAtStart && progress().have() == progress().pieces()) {
                        completed.accept(this);
                    }
                    files.finish(complete::complete);
                }
            }
            case TorrentEvent.Wrong e -> tracker.onCorrupt();
            case TorrentEvent.Banned e -> {
                if (!e.peer().equals(WebSeeds.NOWHERE)) {
                    tracker.onBanned(e.peer());
                }
            }
            case TorrentEvent.DhtNode e -> dials.node(e.at());
            case TorrentEvent.State e -> tracker.onState(e);
        }
    }

    /**
     * The queue of blocks for one peer. A separate task reads them, so that a slow disk does not block the event loop.
     */
    private final class UploadQueue {
        private final int peer;
        private final ArrayDeque<WireMessage.Block> blocks = new ArrayDeque<>();
        private boolean working;

        UploadQueue(int peer) {
            this.peer = peer;
        }

        void add(WireMessage.Block block) {
            synchronized (blocks) {
                blocks.add(block);
                if (working) {
                    return;
                }
                working = true;
            }
            PeerLink to = links.get(peer);
            if (to != null) {
                // The task starts after the loop's current work, so that requests that arrived together are read and
                // sent together.
                to.link().loop().execute(() -> world.spawn("serves a peer", this::work));
            } else {
                uploadQueues.remove(peer);
            }
        }

        private void work() {
            for (List<WireMessage.Block> next = take(); !next.isEmpty(); next = take()) {
                int bytes = next.getLast().begin()
                        + next.getLast().length()
                        - next.getFirst().begin();
                if (!send(next, bytes)) {
                    run.submitUnbounded(new TorrentInput.Served(peer, bytes));
                }
            }
        }

        /** Sends blocks, and returns whether they were passed to the link. */
        private boolean send(List<WireMessage.Block> together, int bytes) {
            TorrentDisk files = disk;
            PeerLink to = links.get(peer);
            if (files == null || to == null) {
                return false;
            }
            try {
                ByteBuffer messages = files.reader().messages(together, bytes);
                to.send(messages, bytes, files.reader().release(messages));
                return true;
            } catch (PeerException unreadable) {
                broken(unreadable);
                return false;
            }
        }

        /** Takes the next run of contiguous blocks, which is empty when the queue is. */
        private List<WireMessage.Block> take() {
            List<WireMessage.Block> taken = new ArrayList<>();
            synchronized (blocks) {
                while (!blocks.isEmpty() && (taken.isEmpty() || isContiguous(taken, blocks.element()))) {
                    taken.add(blocks.remove());
                }
                working = !taken.isEmpty();
            }
            return taken;
        }

        private static boolean isContiguous(List<WireMessage.Block> taken, WireMessage.Block next) {
            WireMessage.Block last = taken.getLast();
            return taken.size() < BlockReader.BLOCKS_MAX
                    && next.piece() == last.piece()
                    && next.begin() == last.begin() + last.length()
                    && next.begin() + next.length() - taken.getFirst().begin() <= BlockReader.BYTES_MAX;
        }
    }

    // ---- public results

    /**
     * Returns the metadata. It fails with PROTOCOL if the metadata from peers is invalid, and with UNSUPPORTED for a
     * v2-only magnet link.
     */
    public Pending<Metainfo> whenMetadataKnown() {
        return described;
    }

    /** Returns the number of valid pieces that were present at the start, once they have been verified. */
    public Pending<Integer> whenInitialCheckDone() {
        return checked;
    }

    /**
     * Returns the location of the files, once the download is complete. It fails with STORAGE if they cannot be
     * written.
     */
    public Pending<String> whenComplete() {
        return complete;
    }

    /**
     * Returns a result that fails with the reason when the torrent cannot continue. That can also happen while seeding,
     * if a file changes.
     */
    public Pending<String> whenFailed() {
        return over;
    }

    /** Returns a result that completes when a tracker has responded or failed, or at once if there is no tracker. */
    public Pending<Boolean> whenFirstAnnounced() {
        return announced;
    }

    /** Returns a snapshot of the progress. */
    public Progress progress() {
        Metainfo known = torrent;
        return tracker.snapshot(known == null ? 0 : known.pieces());
    }

    /** Returns a snapshot of the indexes of the verified pieces. It is empty until the existing files have been checked. */
    public BitSet verifiedPieces() {
        return tracker.verified();
    }

    /** Returns the metadata, if it is known. */
    public Optional<Metainfo> metainfo() {
        return Optional.ofNullable(torrent);
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        run.close();
        webSeeds.close();
        links.values().forEach(PeerLink::abort);
        TorrentDisk files = disk;
        if (files != null) {
            files.close(() -> filesClosed.complete(true));
        } else if (opening.compareAndSet(false, true)) {
            filesClosed.complete(true);
        }
    }

    Pending<Boolean> whenFilesClosed() {
        return filesClosed;
    }
}
