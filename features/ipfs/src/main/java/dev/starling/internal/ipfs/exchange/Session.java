package dev.starling.internal.ipfs.exchange;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.ipfs.bitswap.WantInput;
import dev.starling.internal.ipfs.bitswap.WantMachine;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The retrieval of related blocks, for one thread that blocks. The thread requests blocks ahead of time, and {@link #deliverNext} runs their
 * callbacks on that thread in the order of arrival. A block comes from the local store if it is there, and otherwise from the network.
 * Every block has been verified. Only {@link #close} is thread-safe.
 */
public final class Session implements AutoCloseable {
    private static final int REQUESTS_MAX = 2048;
    private static final long EXPECTED_BYTES_MAX = 24 << 20;
    /** Expected sizes are claims, so blocks that would exceed this are dropped and requested again. */
    private static final long ARRIVED_BYTES_MAX = 48 << 20;
    /** The read-ahead that a session has even if the budget is exhausted. */
    private static final long READ_AHEAD_BYTES_MIN = 64 << 10;

    /** Wants are sent when this many have accumulated, or when the thread has to wait. */
    private static final int BATCH_WANTS = 64;

    private static final long BATCH_BYTES = 1 << 20;
    private static final int UNKNOWN_BYTES = 256 << 10;
    /** The size to expect of a directory or an inner node of a file. */
    private static final int INNER_NODE_BYTES = 32 << 10;

    private record Request(Cid cid, int expectedBytes, boolean keep, Consumer<ByteBuffer> callback) {}

    /** The block is null if it was dropped. */
    private record Arrival(Multihash hash, @Nullable ByteBuffer block, int bytes) {}

    private final ProtocolHost host;
    private final BiConsumer<Multihash, ByteBuffer> cache;
    private final long id;
    private final Cid root;
    private final Duration timeout;

    private final Consumer<WantInput> client;
    private final ByteBudget.Lease readAhead;

    /** The requests that wait for room. */
    private final Deque<Request> backlog = new ArrayDeque<>();
    /** The requests that the local store can probably serve. They are read one at a time. */
    private final Deque<Request> nearby = new ArrayDeque<>();

    private final Map<Multihash, List<Request>> remote = new HashMap<>();
    private final List<WantInput.Wanted> batch = new ArrayList<>();
    private long batchBytes;
    private int requests;
    private long expectedBytes;
    private LocalBlocks local;
    private boolean offline;

    // The following fields are guarded by this object.
    private final Deque<Arrival> arrivals = new ArrayDeque<>();
    private long arrivedBytes;
    private @Nullable Pending<Boolean> waiter;
    private @Nullable PeerException failure;

    private volatile int providers;
    private volatile long arrivedBytesMax = ARRIVED_BYTES_MAX;
    private volatile boolean closed;

    Session(
            ProtocolHost host,
            LocalBlocks local,
            BiConsumer<Multihash, ByteBuffer> cache,
            long id,
            Cid root,
            Duration timeout,
            Consumer<WantInput> client) {
        this.timeout = timeout;
        this.host = host;
        this.local = local;
        this.cache = cache;
        this.id = id;
        this.root = root;
        this.client = client;
        readAhead =
                InternalHost.of(host).budgets().get(HeapBudgets.Use.READ_AHEAD).lease();
    }

    Cid root() {
        return root;
    }

    /** Restricts this session to the given blocks. Any other block is then an error with the code {@code NOT_FOUND}. */
    public Session offline(LocalBlocks only) {
        local = only;
        offline = true;
        return this;
    }

    /** Returns the number of peers and gateways from which this session downloads. */
    public int providers() {
        return providers;
    }

    /** Returns the size to expect of a block whose subtree or content is said to have the given size, where 0 means unknown. */
    public static int expectedBytes(long claimedBytes) {
        if (claimedBytes > Blocks.BYTES_MAX) {
            // No leaf is this large. Expecting a full block would allow only a few such requests in each round trip.
            return INNER_NODE_BYTES;
        }
        return claimedBytes <= 0 ? UNKNOWN_BYTES : Math.clamp(claimedBytes, 256, 1 << 20);
    }

    /** Returns whether a further request would start at once. */
    public boolean hasRoom() {
        return backlog.isEmpty() && isBelowLimits();
    }

    /** Returns {@link #hasRoom} within the read-ahead budget, for a caller that does not retain the blocks. */
    public boolean mayFetchAhead() {
        return hasRoom() && expectedBytes < readAheadBytes(EXPECTED_BYTES_MAX, expectedBytes);
    }

    /**
     * Returns how many bytes the caller may have requested and not yet consumed. All sessions share one budget.
     *
     * @param held the bytes that it has now
     */
    public long readAheadBytes(long wanted, long held) {
        long allowed = Math.max(READ_AHEAD_BYTES_MIN, readAhead.share(wanted, held));
        arrivedBytesMax = Math.min(ARRIVED_BYTES_MAX, 2 * readAhead.bytes() + Blocks.BYTES_MAX);
        return allowed;
    }

    private boolean isBelowLimits() {
        return requests < REQUESTS_MAX && expectedBytes < EXPECTED_BYTES_MAX;
    }

    /** Returns whether all callbacks have run. */
    public boolean isIdle() {
        return requests == 0 && backlog.isEmpty();
    }

    /**
     * Requests a block without blocking.
     *
     * @param claimedBytes see {@link #expectedBytes}
     * @param keep whether a block from the network goes into the cache
     * @throws PeerException with {@code UNSUPPORTED} if the block could not be verified
     */
    public void request(Cid cid, long claimedBytes, boolean keep, Consumer<ByteBuffer> callback) {
        Multihash hash = cid.hash();
        if (hash.code() != Multihash.IDENTITY
                && !Blocks.isSupported(hash.code(), hash.digest().length())) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "the block " + cid + " has a " + hash.digest().length() + "-byte hash of the type " + hash.name()
                            + "; Starling verifies sha2-256, sha2-512 and blake2b-256 with at least 20 bytes");
        }
        backlog.add(new Request(cid, expectedBytes(claimedBytes), keep, callback));
        startRequests();
    }

    /** Fetches one block and keeps it in the cache. Callbacks of other requests may run meanwhile. */
    public ByteBuffer get(Cid cid, long claimedBytes) {
        List<ByteBuffer> result = new ArrayList<>(1);
        request(cid, claimedBytes, /* keep= */ true, result::add);
        while (result.isEmpty()) {
            deliverNext();
        }
        return result.getFirst();
    }

    /** Puts a block that this session has delivered into the cache, unless it is local anyway. */
    public void keep(Multihash hash, ByteBuffer block) {
        if (local.size(hash) < 0) {
            cache.accept(hash, block);
        }
    }

    /** Withdraws all requests, and forgets an earlier timeout. */
    public void clear() {
        client.accept(new WantInput.Clear(id));
        backlog.clear();
        nearby.clear();
        remote.clear();
        batch.clear();
        batchBytes = 0;
        requests = 0;
        expectedBytes = 0;
        synchronized (this) {
            arrivals.clear();
            arrivedBytes = 0;
            if (failure != null && failure.code() != PeerException.Code.CLOSED) {
                failure = null;
            }
        }
    }

    private void startRequests() {
        while (!backlog.isEmpty() && isBelowLimits()) {
            Request request = backlog.removeFirst();
            requests++;
            expectedBytes += request.expectedBytes();
            Multihash hash = request.cid().hash();
            if (offline || hash.code() == Multihash.IDENTITY || local.size(hash) >= 0) {
                nearby.add(request);
            } else {
                requestRemotely(request);
            }
        }
    }

    private void requestRemotely(Request request) {
        List<Request> same = remote.computeIfAbsent(request.cid().hash(), hash -> new ArrayList<>(1));
        same.add(request);
        if (same.size() == 1) {
            want(request.cid(), request.expectedBytes());
        }
    }

    private void want(Cid cid, int bytes) {
        batch.add(new WantInput.Wanted(cid, bytes));
        batchBytes += bytes;
    }

    /** Sends the wants that have accumulated. */
    public void flush() {
        if (!batch.isEmpty()) {
            client.accept(new WantInput.Request(id, List.copyOf(batch)));
            batch.clear();
            batchBytes = 0;
        }
    }

    /**
     * Blocks until a requested block is available, and runs its callbacks. The session must not be idle.
     *
     * @throws PeerException with {@code TIMEOUT} and the reasons if no block arrives in time, {@code CLOSED} or {@code INTERRUPTED}
     */
    public void deliverNext() {
        if (isIdle()) {
            throw new IllegalStateException("no block has been requested");
        }
        if (batch.size() >= BATCH_WANTS || batchBytes >= BATCH_BYTES) {
            flush();
        }
        Arrival arrival = takeArrival(nearby.isEmpty());
        if (arrival == null) {
            readLocally(nearby.removeFirst());
        } else {
            dispatch(arrival);
        }
        startRequests();
    }

    private void readLocally(Request request) {
        ByteBuffer block = local.read(request.cid().hash());
        if (block != null) {
            complete(request, block);
        } else if (offline) {
            throw new PeerException(
                    PeerException.Code.NOT_FOUND, "the block " + request.cid() + " is missing from the local content");
        } else {
            requestRemotely(request);
        }
    }

    private void dispatch(Arrival arrival) {
        List<Request> same = remote.get(arrival.hash());
        ByteBuffer block = arrival.block();
        if (same == null) {
            return; // It was requested before the last clear().
        }
        if (block == null) {
            want(same.getFirst().cid(), arrival.bytes());
            return;
        }
        remote.remove(arrival.hash());
        if (same.stream().anyMatch(Request::keep)) {
            cache.accept(arrival.hash(), block);
        }
        same.forEach(request -> complete(request, block));
    }

    private void complete(Request request, ByteBuffer block) {
        requests--;
        expectedBytes -= request.expectedBytes();
        request.callback().accept(block);
    }

    private @Nullable Arrival takeArrival(boolean wait) {
        if (Thread.currentThread().isInterrupted()) {
            throw new PeerException(
                    PeerException.Code.INTERRUPTED,
                    "the retrieval was interrupted before all blocks had arrived",
                    new InterruptedException());
        }
        while (true) {
            Pending<Boolean> signal;
            synchronized (this) {
                Arrival arrival = closed ? null : arrivals.poll();
                if (arrival != null) {
                    arrivedBytes -= arrival.block() == null ? 0 : arrival.bytes();
                    return arrival;
                }
                if (failure != null) {
                    throw new PeerException(failure.code(), String.valueOf(failure.getMessage()), failure);
                }
                if (!wait) {
                    return null;
                }
                signal = host.pending();
                waiter = signal;
            }
            flush();
            // The client reports a stall before this, unless the host has crashed.
            Duration waitMax =
                    timeout.multipliedBy(WantMachine.TIMEOUT_EXTENSIONS_MAX).plusMinutes(1);
            if (signal.await(waitMax).isEmpty()) {
                throw new PeerException(
                        PeerException.Code.CLOSED,
                        "the peer has stopped running, so the content cannot be fetched; open a new peer");
            }
        }
    }

    /** Called on the host's event loop. */
    void deliver(Multihash hash, ByteBuffer block, int providerCount) {
        providers = providerCount;
        // A view would keep its whole message alive, which the limit does not count.
        ByteBuffer own = Blocks.compact(block);
        synchronized (this) {
            boolean fits = arrivedBytes + own.remaining() <= arrivedBytesMax;
            arrivedBytes += fits ? own.remaining() : 0;
            arrivals.add(new Arrival(hash, fits ? own : null, own.remaining()));
        }
        wake();
    }

    /** May be called from any thread. */
    void fail(PeerException cause) {
        if (cause.code() == PeerException.Code.CLOSED) {
            readAhead.close();
        }
        synchronized (this) {
            if (failure == null || cause.code() == PeerException.Code.CLOSED) {
                failure = cause;
            }
        }
        wake();
    }

    private void wake() {
        Pending<Boolean> waiting;
        synchronized (this) {
            waiting = waiter;
            waiter = null;
        }
        if (waiting != null) {
            waiting.complete(true);
        }
    }

    /** Cancels the requests. A thread that waits in this session fails with {@code CLOSED}. */
    @Override
    public void close() {
        fail(new PeerException(
                PeerException.Code.CLOSED, "the retrieval was closed, so no more content can be read from it"));
        if (!closed) {
            closed = true;
            client.accept(new WantInput.Close(id));
        }
    }
}
