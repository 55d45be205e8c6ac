package dev.starling.internal.ipfs.bitswap;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Kind;
import dev.starling.internal.ipfs.bitswap.PendingWant.Status;
import dev.starling.internal.ipfs.bitswap.WantOutput.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The Bitswap client. A session finds its providers by sending want-have to all sources. It then requests each block from one provider,
 * as many at a time as that provider's window allows. A request moves to another provider after a DONT_HAVE, silence or a corrupt block,
 * and an idle provider repeats requests that are overdue at a slower one.
 */
public final class WantMachine implements Machine<WantInput, WantOutput> {
    private static final long TICK_NS = SECOND / 4;
    private static final long SEARCH_INTERVAL_MAX_NS = 30 * SECOND;
    private static final long HEDGE_AFTER_MIN_NS = SECOND;
    private static final long DISTRUST_NS = 600 * SECOND;
    /** Incomplete messages extend a session's timeout at most this many times, because their bytes prove nothing. */
    public static final int TIMEOUT_EXTENSIONS_MAX = 10;
    /** A provider leaves its session after this many DONT_HAVEs in a row, as in Kubo. */
    private static final int MISSES_MAX = 16;

    private static final int CORRUPT_BLOCKS_MAX = 3;
    private static final int BROADCAST_WANTS_MAX = 16;
    private static final int FINISHED_WANTS_MAX = 8192;

    private final BitswapConfig config;
    private final Map<String, SourceState> sources = new LinkedHashMap<>();
    private final Map<Long, SessionState> sessions = new LinkedHashMap<>();
    private final Map<Multihash, PendingWant> wants = new HashMap<>();
    /** The sessions of recent wants. A late answer to one of these is not corrupt, and it still reveals a provider. */
    private final SequencedMap<Bytes, List<Long>> finished = BoundedMap.fifo(FINISHED_WANTS_MAX);

    private long tickNs = Env.NEVER;

    public WantMachine(BitswapConfig config) {
        this.config = config;
    }

    @Override
    public void handle(WantInput input, Env<? super WantOutput> env) {
        long nowNs = env.nowNs();
        switch (input) {
            case WantInput.SourceUp(String name) -> addSource(name);
            case WantInput.SourceDown(String name) -> removeSource(name);
            case WantInput.Open(long id, long timeoutNs) -> sessions.put(id, new SessionState(id, timeoutNs));
            case WantInput.Request request -> addWants(request, nowNs);
            case WantInput.Named(long id, String name) -> noteNamed(sessions.get(id), name);
            case WantInput.Clear(long id) -> withdraw(sessions.get(id));
            case WantInput.Close(long id) -> withdraw(sessions.remove(id));
            case WantInput.Received received -> receive(received, env);
            case WantInput.Receiving(String name) -> noteActivity(sources.get(name), nowNs);
            case WantInput.Tick() -> tick(env);
        }
        schedule(nowNs);
        for (SourceState source : sources.values()) {
            if (!source.outbox.isEmpty()) {
                env.out(new WantOutput.Send(source.name, List.copyOf(source.outbox)));
                source.outbox.clear();
            }
        }
        if (wants.isEmpty()) {
            tickNs = Env.NEVER;
        } else if (tickNs == Env.NEVER) {
            // Without a source there is no reason to delay the search for providers.
            tickNs = sources.isEmpty() ? nowNs : nowNs + TICK_NS;
        }
    }

    @Override
    public long deadlineNs() {
        return tickNs;
    }

    // ---- sources

    private void addSource(String name) {
        SourceState source = new SourceState(name, config);
        if (sources.putIfAbsent(name, source) == null) {
            for (SessionState session : sessions.values()) {
                if (name.equals(session.firstNamed)) {
                    askOptimistically(session, source);
                }
                session.broadcast.forEach(want -> probe(source, want));
                if (!session.wants.isEmpty()) {
                    probe(source, session.wants.getLast());
                }
            }
        }
    }

    private void noteNamed(@Nullable SessionState session, String name) {
        if (session != null && session.firstNamed == null) {
            session.firstNamed = name;
            SourceState source = sources.get(name);
            if (source != null) {
                askOptimistically(session, source);
            }
        }
    }

    /**
     * Probes with a want-block, which saves a round trip if the record was right. It does not count as a request, so a source that stays
     * silent delays no other, and the price is at most one duplicate block for each session.
     */
    private static void askOptimistically(SessionState session, SourceState source) {
        if (session.providers.isEmpty() && !session.wants.isEmpty() && source.corruptBlocks == 0) {
            PendingWant want = session.wants.getFirst();
            if (want.requests == 0 && want.statuses.putIfAbsent(source, Status.PROBED) == null) {
                source.send(want.cid, Kind.WANT_BLOCK);
            }
        }
    }

    private void removeSource(String name) {
        SourceState source = sources.remove(name);
        if (source != null) {
            abandon(source);
            wants.values().forEach(want -> want.statuses.remove(source));
        }
    }

    /** Returns a source's requests to the front of their queues, and removes the source from its sessions. */
    private void abandon(SourceState source) {
        for (PendingWant want : List.copyOf(source.requests.keySet()).reversed()) {
            release(source, want, Status.ABANDONED);
        }
        source.hasAbandonedWants = true;
        for (SessionState session : sessions.values()) {
            if (session.providers.remove(source) != null) {
                session.searchNs = 0;
                session.searchIntervalNs = 0;
            }
        }
    }

    /** A source that sends blocks again may be asked again for those that it lost. */
    private void reinstate(SourceState source) {
        if (source.hasAbandonedWants) {
            source.hasAbandonedWants = false;
            wants.values().forEach(want -> want.statuses.replace(source, Status.ABANDONED, Status.PROBED));
        }
    }

    private static void release(SourceState source, PendingWant want, Status status) {
        want.statuses.put(source, status);
        if (source.release(want) != null && --want.requests == 0) {
            want.sessions.forEach(session -> session.queue.addFirst(want));
        }
    }

    private static void noteActivity(@Nullable SourceState source, long nowNs) {
        if (source != null) {
            source.activeNs = nowNs;
            source.requests.keySet().forEach(want -> want.sessions.forEach(session -> session.receivingNs = nowNs));
        }
    }

    // ---- wants

    private void addWants(WantInput.Request request, long nowNs) {
        SessionState session = sessions.get(request.session());
        if (session == null) {
            return;
        }
        if (session.wants.isEmpty()) {
            session.blockNs = nowNs;
        }
        if (session.searchNs == Env.NEVER) {
            session.searchNs = nowNs;
        }
        for (WantInput.Wanted block : request.blocks()) {
            PendingWant want = wants.computeIfAbsent(
                    block.cid().hash(), hash -> new PendingWant(block.cid(), block.expectedBytes()));
            if (session.wants.add(want)) {
                want.sessions.add(session);
                if (want.requests == 0) {
                    session.queue.add(want);
                }
                want.statuses.forEach((source, status) -> {
                    if (status == Status.HAS) {
                        session.providers.putIfAbsent(source, 0);
                    }
                });
            }
        }
    }

    private void withdraw(@Nullable SessionState session) {
        if (session == null) {
            return;
        }
        for (PendingWant want : session.wants) {
            want.sessions.remove(session);
            if (want.sessions.isEmpty()) {
                finish(want, /* arrived= */ false);
            }
        }
        session.wants.clear();
        session.queue.clear();
        session.broadcast.clear();
    }

    /** Ends a want and cancels it at the sources. Unanswered probes of a block that has arrived stay, because they can find providers. */
    private void finish(PendingWant want, boolean arrived) {
        wants.remove(want.cid.hash());
        want.statuses.forEach((source, status) -> {
            source.release(want);
            if (status != Status.HAS && !(arrived && status == Status.PROBED)) {
                source.send(want.cid, Kind.CANCEL);
            }
        });
        for (SessionState session : want.sessions) {
            session.wants.remove(want);
            session.queue.remove(want);
            session.broadcast.remove(want);
        }
        finished.putLast(
                want.cid.hash().bytes(),
                want.sessions.stream().map(session -> session.id).toList());
    }

    // ---- responses

    private void receive(WantInput.Received message, Env<? super WantOutput> env) {
        SourceState source = sources.get(message.source());
        for (int index = 0; index < message.blocks().size(); index++) {
            WantInput.Arrived block = message.blocks().get(index);
            Multihash hash = block.hash();
            PendingWant want = hash == null ? null : wants.get(hash);
            if (want != null) {
                accept(source, want, block.bytes(), index, env);
            } else if (hash != null && finished.containsKey(hash.bytes())) {
                env.out(new WantOutput.Noticed(message.source(), Event.DUPLICATE));
                joinLate(source, hash, env.nowNs());
            } else {
                env.out(new WantOutput.Noticed(message.source(), Event.CORRUPT));
                punish(source, env);
            }
        }
        if (source != null) {
            message.presences().forEach(presence -> notePresence(source, presence, env.nowNs()));
        }
    }

    private void accept(
            @Nullable SourceState source, PendingWant want, int bytes, int index, Env<? super WantOutput> env) {
        if (source != null) {
            Long sentNs = source.release(want);
            if (sentNs != null) {
                source.delivered(bytes, env.nowNs() - sentNs);
            }
            source.activeNs = env.nowNs();
            want.statuses.remove(source);
            reinstate(source);
        }
        for (SessionState session : want.sessions) {
            if (source != null && isTrusted(source, env.nowNs())) {
                session.providers.put(source, 0);
            }
            session.blockNs = env.nowNs();
            env.out(new WantOutput.Deliver(session.id, want.cid.hash(), index, session.providers.size()));
        }
        finish(want, /* arrived= */ true);
    }

    private void joinLate(@Nullable SourceState source, Multihash hash, long nowNs) {
        for (long id : finished.getOrDefault(hash.bytes(), List.of())) {
            SessionState session = sessions.get(id);
            if (session != null && source != null && isTrusted(source, nowNs)) {
                session.providers.putIfAbsent(source, 0);
            }
        }
    }

    /** A corrupt block does not say which request it answers, so all requests of its source move on. */
    private void punish(@Nullable SourceState source, Env<? super WantOutput> env) {
        if (source == null || !isTrusted(source, env.nowNs())) {
            return;
        }
        abandon(source);
        if (++source.corruptBlocks % CORRUPT_BLOCKS_MAX == 0) {
            source.distrustedUntilNs = env.nowNs() + DISTRUST_NS;
            env.out(new WantOutput.Noticed(source.name, Event.DISTRUSTED));
        }
    }

    private static boolean isTrusted(SourceState source, long nowNs) {
        return nowNs >= source.distrustedUntilNs;
    }

    private void notePresence(SourceState source, BitswapMessage.Presence presence, long nowNs) {
        Multihash hash = presence.cid().hash();
        PendingWant want = wants.get(hash);
        if (want == null) {
            if (presence.have()) {
                joinLate(source, hash, nowNs);
            } else if (finished.containsKey(hash.bytes())) {
                source.send(presence.cid(), Kind.CANCEL);
            }
            return;
        }
        Status status = want.statuses.get(source);
        if (!presence.have()) {
            if (status == Status.REQUESTED) {
                source.activeNs = nowNs;
                want.sessions.forEach(session -> session.providers.computeIfPresent(
                        source, (same, misses) -> misses + 1 < MISSES_MAX ? misses + 1 : null));
            }
            release(source, want, Status.LACKS);
        } else if (status != Status.REQUESTED && status != Status.ABANDONED && isTrusted(source, nowNs)) {
            want.statuses.put(source, Status.HAS);
            want.sessions.forEach(session -> session.providers.putIfAbsent(source, 0));
        }
    }

    // ---- requests

    private void schedule(long nowNs) {
        boolean requested = true;
        // One request for each session in turn, so that a large download does not starve the others.
        while (requested) {
            requested = false;
            for (SessionState session : sessions.values()) {
                requested |= requestNext(session, nowNs);
            }
        }
    }

    private boolean requestNext(SessionState session, long nowNs) {
        if (session.queue.isEmpty() || (!session.providers.isEmpty() && !hasRoom(session))) {
            return false;
        }
        for (PendingWant want : session.queue) {
            SourceState best = null;
            boolean hasCandidate = false;
            for (SourceState source : session.providers.keySet()) {
                if (want.mayRequestFrom(source)) {
                    hasCandidate = true;
                    if (source.hasRoom() && (best == null || source.load() < best.load())) {
                        best = source;
                    }
                }
            }
            if (best != null) {
                request(best, want, nowNs);
                return true;
            }
            if (!hasCandidate && session.broadcast.size() < BROADCAST_WANTS_MAX) {
                if (session.broadcast.add(want)) {
                    probeAll(want, nowNs);
                }
            } else if (session.providers.isEmpty()) {
                break;
            }
        }
        return false;
    }

    private static boolean hasRoom(SessionState session) {
        for (SourceState source : session.providers.keySet()) {
            if (source.hasRoom()) {
                return true;
            }
        }
        return false;
    }

    private static void request(SourceState source, PendingWant want, long nowNs) {
        source.request(want, nowNs);
        want.statuses.put(source, Status.REQUESTED);
        want.requests++;
        want.sessions.forEach(session -> session.queue.remove(want));
    }

    private void probeAll(PendingWant want, long nowNs) {
        for (SourceState source : sources.values()) {
            if (isTrusted(source, nowNs)) {
                probe(source, want);
            }
        }
    }

    private static void probe(SourceState source, PendingWant want) {
        if (want.statuses.putIfAbsent(source, Status.PROBED) == null) {
            source.send(want.cid, Kind.WANT_HAVE);
        }
    }

    // ---- timers

    private void tick(Env<? super WantOutput> env) {
        long nowNs = env.nowNs();
        if (nowNs < tickNs) {
            return;
        }
        tickNs = nowNs + TICK_NS;
        for (SourceState source : sources.values()) {
            if (!source.requests.isEmpty() && nowNs - source.activeNs >= config.silenceNs()) {
                source.overtaken(nowNs - source.activeNs);
                abandon(source);
                env.out(new WantOutput.Noticed(source.name, Event.SILENT));
            }
        }
        schedule(nowNs);
        for (SessionState session : sessions.values()) {
            if (session.wants.isEmpty()) {
                continue;
            }
            long waitedNs = nowNs - session.blockNs;
            boolean receiving = nowNs - session.receivingNs < session.timeoutNs
                    && waitedNs / TIMEOUT_EXTENSIONS_MAX < session.timeoutNs;
            if (waitedNs >= session.timeoutNs && !(session.receivingNs > 0 && receiving)) {
                reportStall(session, env);
            } else {
                hedge(session, env);
                searchIfDue(session, env);
            }
        }
    }

    /** Runs after {@link #schedule}, so a provider that still has room has nothing new to fetch. */
    private static void hedge(SessionState session, Env<? super WantOutput> env) {
        for (SourceState slow : session.providers.keySet()) {
            long longestNs = 0;
            for (Map.Entry<PendingWant, Long> request : slow.requests.entrySet()) {
                PendingWant want = request.getKey();
                long waitedNs = env.nowNs() - request.getValue();
                if (waitedNs < HEDGE_AFTER_MIN_NS) {
                    break;
                }
                SourceState faster =
                        want.requests == 1 && session.wants.contains(want) ? faster(session, want, waitedNs) : null;
                if (faster != null) {
                    request(faster, want, env.nowNs());
                    longestNs = Math.max(longestNs, waitedNs);
                    env.out(new WantOutput.Noticed(slow.name, Event.HEDGED));
                }
            }
            if (longestNs > 0) {
                slow.overtaken(longestNs);
            }
        }
    }

    private static @Nullable SourceState faster(SessionState session, PendingWant want, long waitedNs) {
        return session.providers.keySet().stream()
                .filter(source -> source.hasRoom() && want.mayRequestFrom(source) && 2 * source.latencyNs() <= waitedNs)
                .min(Comparator.comparingLong(SourceState::latencyNs))
                .orElse(null);
    }

    /** Searches with a growing interval, and asks the sources again that could not help before. */
    private void searchIfDue(SessionState session, Env<? super WantOutput> env) {
        long nowNs = env.nowNs();
        boolean stuck = nowNs - session.blockNs >= SECOND && session.wants.size() == session.queue.size();
        if (stuck && session.blockNs > session.searchNs - session.searchIntervalNs) {
            // The session has become stuck since the last search, so the interval starts again.
            session.searchIntervalNs = 0;
            session.searchNs = nowNs;
        }
        if (nowNs < session.searchNs) {
            return;
        }
        session.searchIntervalNs = Math.clamp(2 * session.searchIntervalNs, SECOND, SEARCH_INTERVAL_MAX_NS);
        session.searchNs = nowNs + session.searchIntervalNs;
        if (stuck || !session.hasSearched || session.providers.size() < 2) {
            env.out(new WantOutput.Search(session.id, stuck ? session.wants.getFirst().cid : null));
        }
        if (session.hasSearched) {
            probeAgain(session, nowNs);
        }
        session.hasSearched = true;
    }

    private void probeAgain(SessionState session, long nowNs) {
        List<PendingWant> unserved = List.copyOf(session.broadcast);
        for (SourceState source : sources.values()) {
            if (!isTrusted(source, nowNs)) {
                continue;
            }
            boolean provider = session.providers.containsKey(source);
            for (PendingWant want : unserved.isEmpty() && !provider ? List.of(session.wants.getLast()) : unserved) {
                Status status = want.statuses.get(source);
                if (status != Status.REQUESTED && !(provider && status == Status.HAS)) {
                    // A DONT_HAVE stands until the source answers differently.
                    want.statuses.put(source, status == Status.LACKS ? status : Status.PROBED);
                    source.send(want.cid, Kind.WANT_HAVE);
                }
            }
        }
    }

    private void reportStall(SessionState session, Env<? super WantOutput> env) {
        PendingWant oldest = session.wants.getFirst();
        PendingWant want = session.broadcast.stream().findFirst().orElse(oldest);
        List<String> lacking = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        List<String> corrupt = new ArrayList<>();
        for (SourceState source : sources.values()) {
            boolean lacks = want.statuses.get(source) == Status.LACKS;
            (lacks ? lacking : source.corruptBlocks > 0 ? corrupt : silent).add(source.name);
        }
        env.out(new WantOutput.Stalled(session.id, want.cid, lacking, silent, corrupt));
        withdraw(session);
    }
}
