package dev.starling.documents;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.documents.sync.StagedUpdate;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state of one document's transfers that outlives a stream, by neighbour. A download claims the clients whose updates it fetches, so
 * that no other download fetches them too. It keeps what it has received until that is complete, and both sides keep the part that
 * was in flight, so that it can be resumed. This class is thread-safe.
 */
final class Transfers {
    static final int PART_BYTES_MAX = 1 << 20;

    /** The time for which an interrupted download keeps its claims, before another neighbour may take over. */
    private static final long CLAIM_NS = 10 * SECOND;

    private static final long PART_NS = 300 * SECOND;

    /** An encoded part. Its id is random. */
    record Part(long id, byte[] update) {}

    /**
     * Divides memory among the parts of all documents of a peer. Sent parts become smaller instead of being refused. A single value cannot
     * be divided, so the received parts that exceed the usual size share a budget.
     */
    static final class Memory {
        private final long sentBytesMax;
        private final long oversizedBytesMax;
        private final AtomicInteger parts = new AtomicInteger();
        private final long stagedBytesMax;
        private long oversizedBytes;
        private long stagedBytes;

        /** @param stagedBytesMax the limit for all that incomplete downloads have received */
        Memory(long sentBytesMax, long oversizedBytesMax, long stagedBytesMax) {
            this.stagedBytesMax = stagedBytesMax;
            this.sentBytesMax = sentBytesMax;
            this.oversizedBytesMax = oversizedBytesMax;
        }

        private synchronized boolean reserve(PartialPart part) {
            boolean fits = oversizedBytes + charge(part) <= oversizedBytesMax;
            oversizedBytes += fits ? charge(part) : 0;
            return fits;
        }

        private synchronized void release(PartialPart part) {
            oversizedBytes -= charge(part);
        }

        private synchronized boolean stage(long more) {
            stagedBytes += more;
            return stagedBytes <= stagedBytesMax;
        }

        private static long charge(PartialPart part) {
            return part.length() > 2 * PART_BYTES_MAX ? part.length() : 0;
        }
    }

    private static final class Inbound {
        final Set<Long> claims = new HashSet<>();
        boolean running;
        long endedNs;

        @Nullable
        PartialPart partial;

        @Nullable
        StagedUpdate staged;

        long stagedBytes;
    }

    /** A part does not expire while it is being sent. */
    private record Outbound(Part part, long expiresNs) {}

    private final Memory memory;
    private final RandomGenerator random;
    private final Map<PeerId, Inbound> inbound = new TreeMap<>();
    private final Map<PeerId, Outbound> outbound = new TreeMap<>();
    private long nowNs;
    private boolean closed;

    Transfers(Memory memory, RandomGenerator random) {
        this.memory = memory;
        this.random = random;
    }

    // ---- receiving

    /** Starts a download with its first claim, unless one from this neighbour is running or another one has that claim. */
    synchronized boolean beginDownload(PeerId source, long claim) {
        Inbound present = inbound.get(source);
        if ((present != null && present.running) || isClaimedByOther(source, List.of(claim))) {
            return false;
        }
        Inbound download = inbound.computeIfAbsent(source, any -> new Inbound());
        download.running = true;
        download.claims.add(claim);
        return true;
    }

    /** Adds all claims to a running download, or none if another download has one of them. */
    synchronized boolean claim(PeerId source, Collection<Long> clients) {
        if (isClaimedByOther(source, clients)) {
            return false;
        }
        running(source).claims.addAll(clients);
        return true;
    }

    private boolean isClaimedByOther(PeerId source, Collection<Long> claims) {
        return inbound.entrySet().stream()
                .anyMatch(other ->
                        !other.getKey().equals(source) && !Collections.disjoint(other.getValue().claims, claims));
    }

    private Inbound running(PeerId source) {
        return Objects.requireNonNull(inbound.get(source));
    }

    /** Ends a download. It stays resumable if it was interrupted after some progress, or within a part. */
    synchronized void endDownload(PeerId source, boolean interrupted) {
        Inbound download = running(source);
        download.running = false;
        download.endedNs = nowNs;
        if (!interrupted) {
            discardStaged(download);
        }
        if (!interrupted && download.partial == null) {
            inbound.remove(source);
        }
    }

    /** Gives up the claims of a running download that has to wait for another one. */
    synchronized void releaseClaims(PeerId source) {
        running(source).claims.clear();
    }

    /** Returns what interrupted downloads from this source have received, or else {@code empty}. */
    synchronized StagedUpdate staged(PeerId source, StagedUpdate empty) {
        Inbound download = running(source);
        if (download.staged == null) {
            download.staged = empty;
        }
        return download.staged;
    }

    /** Records the memory use of a download's staged update, and returns whether the peer has that memory. */
    synchronized boolean onStaged(PeerId source, long bytes) {
        Inbound download = running(source);
        long more = closed ? 0 : bytes - download.stagedBytes;
        download.stagedBytes += more;
        return memory.stage(more);
    }

    private void discardStaged(Inbound download) {
        memory.stage(-download.stagedBytes);
        download.stagedBytes = 0;
        download.staged = null;
    }

    synchronized boolean isDownloading() {
        return inbound.values().stream().anyMatch(download -> download.running);
    }

    synchronized Optional<PartialPart> partial(PeerId source) {
        return Optional.ofNullable(running(source).partial);
    }

    /** Keeps the part that is about to arrive, or returns false if the peer has no memory for it. */
    synchronized boolean keepPartial(PeerId source, PartialPart partial) {
        forgetPartial(source);
        if (closed) {
            return true;
        }
        boolean fits = memory.reserve(partial);
        running(source).partial = fits ? partial : null;
        return fits;
    }

    synchronized void forgetPartial(PeerId source) {
        discardPartial(running(source));
    }

    private void discardPartial(Inbound download) {
        if (download.partial != null) {
            memory.release(download.partial);
            download.partial = null;
        }
    }

    /** Returns the peers whose download is running or can be resumed. They may not be connected. */
    synchronized List<PeerId> sources() {
        return inbound.isEmpty() ? List.of() : List.copyOf(inbound.keySet());
    }

    // ---- sending

    int partBytes() {
        return Math.clamp(memory.sentBytesMax / (memory.parts.get() + 1), SyncChannel.DATA_BYTES, PART_BYTES_MAX);
    }

    /** Gives a part an id, and keeps it in place of the neighbour's previous one. */
    synchronized Part keepSent(PeerId receiver, byte[] update) {
        Part part = new Part(random.nextLong(), update);
        if (!closed && outbound.put(receiver, new Outbound(part, Env.NEVER)) == null) {
            memory.parts.incrementAndGet();
        }
        return part;
    }

    /** Returns the last part for a neighbour, to send its rest. */
    synchronized Optional<Part> sent(PeerId receiver) {
        return Optional.ofNullable(
                        outbound.computeIfPresent(receiver, (any, kept) -> new Outbound(kept.part, Env.NEVER)))
                .map(Outbound::part);
    }

    /** Keeps the last part for a neighbour for a limited time, because its stream has broken. */
    synchronized void suspendSent(PeerId receiver) {
        outbound.computeIfPresent(receiver, (any, kept) -> new Outbound(kept.part, nowNs + PART_NS));
    }

    synchronized void forgetSent(PeerId receiver) {
        if (outbound.remove(receiver) != null) {
            memory.parts.decrementAndGet();
        }
    }

    // ---- time

    /** Discards the state of transfers that were not resumed in time. */
    synchronized void tick(long now) {
        nowNs = now;
        if (inbound.isEmpty() && outbound.isEmpty()) {
            return;
        }
        Predicate<Inbound> expired = download -> !download.running && now - download.endedNs > PART_NS;
        inbound.values().stream().filter(expired).forEach(this::discardPartial);
        inbound.values().stream().filter(expired).forEach(this::discardStaged);
        inbound.values().removeIf(expired);
        inbound.values().stream()
                .filter(download -> !download.running && now - download.endedNs > CLAIM_NS)
                .forEach(download -> download.claims.clear());
        int before = outbound.size();
        outbound.values().removeIf(kept -> now > kept.expiresNs);
        memory.parts.addAndGet(outbound.size() - before);
    }

    synchronized void close() {
        closed = true;
        inbound.values().forEach(this::discardPartial);
        inbound.values().forEach(this::discardStaged);
        memory.parts.addAndGet(-outbound.size());
        outbound.clear();
    }
}
