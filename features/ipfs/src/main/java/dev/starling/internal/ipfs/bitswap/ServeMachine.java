package dev.starling.internal.ipfs.bitswap;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Entry;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * The Bitswap server. It keeps a bounded wantlist for each peer, and serves the peers in turn. The driver reads blocks only when this
 * machine starts a job, which it does only while the peer's stream has room. A want for a missing block stays until the block is added.
 *
 * <p>Peers that do not read must not use up the memory for waiting responses. Its second half is therefore reserved for peers for which
 * nothing waits. When such a peer has to wait for memory, the streams that have stalled are reset, and their peers are excluded from that
 * half. An excluded peer's stream is not reset again: behind a slow uplink every reader seems to stall, and none would get a whole block.
 */
public final class ServeMachine implements Machine<ServeMachine.Input, ServeMachine.Output> {
    private static final int JOB_ENTRIES_MAX = 128;
    private static final long STALL_CHECK_INTERVAL_NS = Nanos.SECOND / 4;
    private static final long EXCLUSION_NS = 10 * Nanos.MINUTE;

    /** An input of the server. */
    public sealed interface Input {
        /** A peer has sent a wantlist. */
        record Wantlist(PeerId peer, List<Entry> entries, boolean full) implements Input {}

        /**
         * A job has ended.
         *
         * @param handled the number of the job's first entries that were looked up; the others return to the queue
         * @param missing the hashes among those that the store lacks
         * @param bytes the size of the response, which now waits in the peer's stream
         */
        record JobDone(long job, int handled, Set<Multihash> missing, int bytes) implements Input {}

        /** The response of a job has left the stream, or was lost with it. */
        record Drained(PeerId peer, int bytes) implements Input {}

        /** The stream of a peer was reset after {@link Output.ResetIfStalled}. */
        record Stalled(PeerId peer) implements Input {}

        /** Later responses to a peer take another connection, and need not wait for those that the old one holds. */
        record Moved(PeerId peer) implements Input {}

        /** The deadline has been reached. */
        record Tick() implements Input {}

        /** The store has gained blocks. */
        record Added(Collection<Multihash> hashes) implements Input {}

        /** The last connection to a peer has closed. */
        record Disconnected(PeerId peer) implements Input {}
    }

    /** An output of the server. */
    public sealed interface Output {
        /** Asks the driver to answer the entries in order, until one message is full, and then to report {@link Input.JobDone}. */
        record Job(long job, PeerId peer, List<Entry> entries) implements Output {}

        /** Asks the driver to reset the peer's stream if the peer has stopped reading it, and then to report {@link Input.Stalled}. */
        record ResetIfStalled(PeerId peer) implements Output {}

        /** A want was dropped because the peer's wantlist is full. */
        record WantDropped(PeerId peer) implements Output {}
    }

    private record Want(Entry entry, long sequence) {
        static final Comparator<Want> URGENT_FIRST = (a, b) -> a.entry.priority() == b.entry.priority()
                ? Long.compare(a.sequence, b.sequence)
                : Integer.compare(b.entry.priority(), a.entry.priority());

        Bytes key() {
            return entry.cid().hash().bytes();
        }
    }

    private record RunningJob(Ledger ledger, List<Want> wants) {}

    /** The wants of one peer. Each is in the queue, in a running job, or among the missing. */
    private static final class Ledger {
        final PeerId peer;
        final Map<Bytes, Want> wants = new HashMap<>();
        final NavigableSet<Want> queue = new TreeSet<>(Want.URGENT_FIRST);
        final SequencedSet<Bytes> missing = new LinkedHashSet<>();
        /** Whether the store has gained blocks during the running job, which may have looked too early. */
        boolean stale;

        boolean busy;
        /** The part of the backlog that waits on a connection which the peer no longer uses. */
        int strandedBytes;
        /** The time until which the peer gets nothing from the reserved memory. */
        long excludedUntilNs = Long.MIN_VALUE;

        Ledger(PeerId peer) {
            this.peer = peer;
        }

        void remove(Bytes key) {
            Want want = wants.remove(key);
            if (want != null) {
                queue.remove(want);
                missing.remove(key);
            }
        }

        void clear() {
            wants.clear();
            queue.clear();
            missing.clear();
        }
    }

    private final BitswapConfig config;
    private final Map<PeerId, Ledger> ledgers = new LinkedHashMap<>();
    private final SequencedSet<Ledger> waiting = new LinkedHashSet<>();
    private final Map<Long, RunningJob> jobs = new HashMap<>();
    /** This outlives a ledger, because a stream reports its end after the disconnection. */
    private final Map<PeerId, Integer> backlogs = new LinkedHashMap<>();

    private long backlogBytes;
    private long sequence;
    private long stallCheckNs = Long.MIN_VALUE;
    private boolean shortOfMemory;

    public ServeMachine(BitswapConfig config) {
        this.config = config;
    }

    @Override
    public void handle(Input input, Env<? super Output> env) {
        switch (input) {
            case Input.Wantlist list -> update(list, env);
            case Input.JobDone done -> finish(done);
            case Input.Drained(PeerId peer, int bytes) -> {
                addBacklog(peer, -bytes);
                strand(peer, ledger -> ledger.strandedBytes);
            }
            // The bound keeps a peer from growing its backlog by moving again and again.
            case Input.Moved(PeerId peer) -> strand(peer, ledger -> 2 * config.backlogPerPeerBytes());
            case Input.Stalled(PeerId peer) -> {
                Ledger ledger = ledgers.get(peer);
                if (ledger != null) {
                    // A client that is merely slow repeats its wants.
                    ledger.clear();
                    ledger.excludedUntilNs = env.nowNs() + EXCLUSION_NS;
                }
            }
            case Input.Tick() -> {}
            case Input.Added(Collection<Multihash> hashes) -> retry(hashes);
            case Input.Disconnected(PeerId peer) -> {
                Ledger ledger = ledgers.remove(peer);
                if (ledger != null) {
                    ledger.clear();
                    waiting.remove(ledger);
                }
            }
        }
        startJobs(env);
        if (shortOfMemory && env.nowNs() >= stallCheckNs) {
            stallCheckNs = env.nowNs() + STALL_CHECK_INTERVAL_NS;
            backlogs.keySet().stream()
                    .filter(peer -> !isExcluded(peer, env.nowNs()))
                    .forEach(peer -> env.out(new Output.ResetIfStalled(peer)));
        }
    }

    private void strand(PeerId peer, ToIntFunction<Ledger> bytesMax) {
        Ledger ledger = ledgers.get(peer);
        if (ledger != null) {
            ledger.strandedBytes = Math.min(bytesMax.applyAsInt(ledger), backlogs.getOrDefault(peer, 0));
        }
    }

    private boolean isExcluded(PeerId peer, long nowNs) {
        Ledger ledger = ledgers.get(peer);
        return ledger != null && nowNs < ledger.excludedUntilNs;
    }

    @Override
    public long deadlineNs() {
        return shortOfMemory ? stallCheckNs : Env.NEVER;
    }

    private void update(Input.Wantlist list, Env<? super Output> env) {
        Ledger ledger = ledgers.computeIfAbsent(list.peer(), Ledger::new);
        if (list.full()) {
            ledger.clear();
        }
        for (Entry entry : list.entries()) {
            Want want = new Want(entry, sequence++);
            Bytes key = want.key();
            Want earlier = ledger.wants.get(key);
            if (entry.kind() == Kind.CANCEL) {
                ledger.remove(key);
            } else if (earlier == null || ledger.missing.contains(key) || isUpgrade(earlier.entry(), entry)) {
                ledger.remove(key);
                add(ledger, want, env);
            }
        }
        enqueue(ledger);
    }

    private static boolean isUpgrade(Entry earlier, Entry later) {
        return earlier.kind() == Kind.WANT_HAVE && (later.kind() == Kind.WANT_BLOCK || later.sendDontHave());
    }

    /** A full list first loses its oldest want for a missing block, so that such wants cannot shut out those that can be served. */
    private void add(Ledger ledger, Want want, Env<? super Output> env) {
        if (ledger.wants.size() >= config.wantsPerPeerMax()) {
            env.out(new Output.WantDropped(ledger.peer));
            if (ledger.missing.isEmpty()) {
                return;
            }
            ledger.remove(ledger.missing.getFirst());
        }
        ledger.wants.put(want.key(), want);
        ledger.queue.add(want);
    }

    private void finish(Input.JobDone done) {
        RunningJob job = Objects.requireNonNull(jobs.remove(done.job()));
        Ledger ledger = job.ledger();
        for (int index = 0; index < job.wants().size(); index++) {
            Want want = job.wants().get(index);
            Bytes key = want.key();
            if (!want.equals(ledger.wants.get(key))) {
                continue; // The peer has cancelled or replaced it.
            }
            boolean lacking = done.missing().contains(want.entry().cid().hash());
            if (index >= done.handled()) {
                ledger.queue.add(want);
            } else if (!lacking) {
                ledger.wants.remove(key);
            } else if (ledger.stale) {
                requeueSilently(ledger, want);
            } else {
                ledger.missing.add(key);
            }
        }
        ledger.busy = false;
        ledger.stale = false;
        addBacklog(ledger.peer, done.bytes());
        enqueue(ledger);
    }

    private void retry(Collection<Multihash> hashes) {
        Set<Bytes> keys = new HashSet<>();
        hashes.forEach(hash -> keys.add(hash.bytes()));
        for (Ledger ledger : ledgers.values()) {
            ledger.stale = ledger.busy;
            List<Bytes> found = keys.size() == 1
                    ? keys.stream().filter(ledger.missing::contains).toList()
                    : ledger.missing.stream().filter(keys::contains).toList();
            for (Bytes key : found) {
                ledger.missing.remove(key);
                requeueSilently(ledger, Objects.requireNonNull(ledger.wants.get(key)));
            }
            enqueue(ledger);
        }
    }

    /** The peer has had its DONT_HAVE, and does not get a second one. */
    private static void requeueSilently(Ledger ledger, Want want) {
        Entry entry = want.entry();
        Want again = new Want(new Entry(entry.cid(), entry.kind(), entry.priority(), false), want.sequence());
        ledger.wants.put(again.key(), again);
        ledger.queue.add(again);
    }

    private void addBacklog(PeerId peer, int bytes) {
        backlogBytes += bytes;
        if (backlogs.merge(peer, bytes, Integer::sum) == 0) {
            backlogs.remove(peer);
        }
    }

    private void enqueue(Ledger ledger) {
        if (!ledger.busy && !ledger.queue.isEmpty()) {
            waiting.add(ledger);
        }
    }

    private void startJobs(Env<? super Output> env) {
        shortOfMemory = false;
        Iterator<Ledger> turn = waiting.iterator();
        while (turn.hasNext() && jobs.size() < config.jobsMax()) {
            Ledger ledger = turn.next();
            int ownBytes = backlogs.getOrDefault(ledger.peer, 0);
            boolean excluded = isExcluded(ledger.peer, env.nowNs());
            boolean mayUseReserve = ownBytes == 0 && !excluded;
            if (ledger.queue.isEmpty()) {
                turn.remove();
                continue;
            }
            // A response counts only when its job is done, so several jobs of excluded peers could fill the reserved
            // half.
            if (ownBytes - ledger.strandedBytes >= config.backlogPerPeerBytes()
                    || (excluded
                            && jobs.values().stream().anyMatch(job -> isExcluded(job.ledger().peer, env.nowNs())))) {
                continue;
            }
            if (backlogBytes >= config.backlogBytes() / (mayUseReserve ? 1 : 2)) {
                shortOfMemory |= mayUseReserve;
            } else {
                turn.remove();
                List<Want> wants = new ArrayList<>();
                while (wants.size() < JOB_ENTRIES_MAX && !ledger.queue.isEmpty()) {
                    wants.add(ledger.queue.removeFirst());
                }
                ledger.busy = true;
                long job = sequence++;
                jobs.put(job, new RunningJob(ledger, wants));
                env.out(new Output.Job(
                        job, ledger.peer, wants.stream().map(Want::entry).toList()));
            }
        }
    }
}
