package dev.starling.internal.libp2p.kad;

import dev.starling.internal.libp2p.kad.wire.KadKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An iterative lookup, which queries ever closer peers to find those closest to a key. It uses disjoint paths, so that
 * a malicious peer can mislead only one of them (S/Kademlia, 4.4). A path ends when the closest peers that it knows
 * have responded.
 *
 * <p>Call {@link #begin} first, and then {@link #next} after every change, until {@link #isFinished}. For each peer that
 * {@link #next} returns, call {@link #onResponse}, {@link #onSlow} or {@link #onFailure}.
 *
 * @param <P> the peer type, which must have value equality
 */
public final class Lookup<P> {
    private enum State {
        HEARD,
        ASKED,
        SLOW,
        ANSWERED,
        FAILED
    }

    private static final class Candidate<P> {
        P peer;
        /** The same peer with different addresses, as reported by another node. */
        @Nullable
        P alternative;

        boolean retried;
        final KadKey key;
        State state = State.HEARD;
        /** The path that has queried this peer. */
        @Nullable
        Path<P> path;
        /** The number of hops that led to this peer. */
        final int depth;

        Candidate(P peer, KadKey key, int depth) {
            this.peer = peer;
            this.key = key;
            this.depth = depth;
        }
    }

    private static final class Path<P> {
        /** The candidates of this path, nearest first. */
        final List<Candidate<P>> known = new ArrayList<>();

        final int concurrency;
        int inFlight;
        /** The number of consecutive responses that contained no closer peer. */
        int staleResponses;

        Path(int concurrency) {
            this.concurrency = concurrency;
        }
    }

    private final KadKey target;
    private final int closest;
    private final int requestsMax;
    private final Function<? super P, KadKey> keyOf;
    private final BiPredicate<? super P, ? super P> addressesDiffer;
    private final List<Path<P>> paths = new ArrayList<>();
    private final Map<P, Candidate<P>> all = new HashMap<>();
    private int queried;
    private boolean stopped;

    /**
     * Creates a lookup for peers without addresses.
     *
     * @param closest the number of peers to find
     * @param concurrency the number of concurrent requests over all paths
     * @param paths the number of disjoint paths, at least 1
     * @param requestsMax the maximum number of requests
     */
    public Lookup(
            KadKey target,
            int closest,
            int concurrency,
            int paths,
            int requestsMax,
            Function<? super P, KadKey> keyOf) {
        this(target, closest, concurrency, paths, requestsMax, keyOf, (one, other) -> false);
    }

    /**
     * Creates a lookup for peers that are reported with addresses. A peer that fails at its first addresses is retried
     * once at different ones, because one false address could otherwise hide it from all paths.
     *
     * @param addressesDiffer tests whether two reports of the same peer have different addresses
     */
    public Lookup(
            KadKey target,
            int closest,
            int concurrency,
            int paths,
            int requestsMax,
            Function<? super P, KadKey> keyOf,
            BiPredicate<? super P, ? super P> addressesDiffer) {
        this.addressesDiffer = addressesDiffer;
        this.target = target;
        this.closest = closest;
        this.requestsMax = requestsMax;
        this.keyOf = keyOf;
        for (int i = 0; i < paths; i++) {
            this.paths.add(new Path<>(Math.max(1, concurrency / paths + (i < concurrency % paths ? 1 : 0))));
        }
    }

    /** Returns the key that is looked up. */
    public KadKey target() {
        return target;
    }

    /** Distributes the initial peers, given nearest first, over the paths. */
    public void begin(List<P> known) {
        for (int i = 0; i < known.size(); i++) {
            add(paths.get(i % paths.size()), known.get(i), 0);
        }
    }

    /** Adds a candidate to a path, and returns whether it is closer than all earlier candidates of that path. */
    private boolean add(Path<P> path, P peer, int depth) {
        Candidate<P> candidate = all.get(peer);
        if (candidate == null) {
            candidate = new Candidate<>(peer, keyOf.apply(peer), depth);
            all.put(peer, candidate);
        } else if (candidate.state != State.ANSWERED
                && candidate.alternative == null
                && addressesDiffer.test(candidate.peer, peer)) {
            candidate.alternative = peer;
            retryWithAlternative(candidate);
        }
        int from = 0;
        int to = path.known.size();
        while (from < to) {
            int middle = (from + to) >>> 1;
            int order = target.compareDistance(path.known.get(middle).key, candidate.key);
            if (order == 0) {
                return false;
            }
            if (order < 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        path.known.add(from, candidate);
        return from == 0;
    }

    private void retryWithAlternative(Candidate<P> candidate) {
        P alternative = candidate.alternative;
        if (alternative != null && candidate.state == State.FAILED && !candidate.retried) {
            candidate.retried = true;
            candidate.peer = alternative;
            candidate.state = State.HEARD;
        }
    }

    /** Returns the peers to query now. A peer is returned a second time only with different addresses. */
    public List<P> next() {
        List<P> now = new ArrayList<>();
        for (Path<P> path : paths) {
            // The path has stopped making progress, so query all remaining close peers at once (Maymounkov and
            // Mazières, 2.3).
            int concurrency = path.staleResponses >= path.concurrency ? closest : path.concurrency;
            for (Candidate<P> candidate = concurrency > path.inFlight ? nextCandidate(path) : null;
                    candidate != null && queried < requestsMax && !stopped;
                    candidate = concurrency > path.inFlight ? nextCandidate(path) : null) {
                candidate.state = State.ASKED;
                candidate.path = path;
                path.inFlight++;
                queried++;
                now.add(candidate.peer);
            }
        }
        return now;
    }

    /** Returns the nearest candidate among the path's closest that has not been queried, or null. */
    private @Nullable Candidate<P> nextCandidate(Path<P> path) {
        int alive = 0;
        for (Candidate<P> candidate : path.known) {
            if (candidate.state == State.HEARD) {
                return candidate;
            }
            if (candidate.state != State.FAILED && candidate.state != State.SLOW && ++alive == closest) {
                return null;
            }
        }
        return null;
    }

    /** Handles a response that lists closer peers. At most twice the wanted number of them are considered. */
    public void onResponse(P from, List<P> closer) {
        Candidate<P> responder = all.get(from);
        if (responder == null || responder.path == null || responder.state == State.ANSWERED) {
            return;
        }
        Path<P> path = responder.path;
        if (responder.state == State.ASKED) {
            path.inFlight--;
        }
        responder.state = State.ANSWERED;
        boolean nearer = false;
        for (P peer : closer.subList(0, Math.min(closer.size(), 2 * closest))) {
            nearer |= add(path, peer, responder.depth + 1);
        }
        path.staleResponses = nearer ? 0 : path.staleResponses + 1;
    }

    /**
     * Marks a peer as slow. It may still respond, but the lookup waits for it only if half of the closest peers are
     * slow.
     */
    public void onSlow(P peer) {
        done(peer, State.SLOW);
    }

    /** Marks a peer as failed. */
    public void onFailure(P peer) {
        done(peer, State.FAILED);
    }

    private void done(P peer, State state) {
        Candidate<P> candidate = all.get(peer);
        if (candidate != null && candidate.path != null && candidate.state != State.ANSWERED) {
            if (candidate.state == State.ASKED) {
                candidate.path.inFlight--;
            }
            candidate.state = state;
            retryWithAlternative(candidate);
        }
    }

    /** Stops the lookup, so that no further peers are queried. */
    public void stop() {
        stopped = true;
    }

    /** Returns whether there are no more peers to query or wait for. */
    public boolean isFinished() {
        if (stopped) {
            return true;
        }
        return paths.stream().noneMatch(this::isOpen) && !areClosestSlow();
    }

    /**
     * Returns whether half of the closest peers are slow. Then our own link is probably slow, and the result would be
     * useless without them.
     */
    private boolean areClosestSlow() {
        List<Candidate<P>> nearest = all.values().stream()
                .filter(candidate -> candidate.state == State.ANSWERED || candidate.state == State.SLOW)
                .sorted(Comparator.comparing(candidate -> candidate.key, target::compareDistance))
                .limit(closest)
                .toList();
        long slow = nearest.stream()
                .filter(candidate -> candidate.state == State.SLOW)
                .count();
        return slow > 0 && 2 * slow >= nearest.size();
    }

    /** Returns whether one of the path's closest peers has yet to be queried or to respond. */
    private boolean isOpen(Path<P> path) {
        int alive = 0;
        for (Candidate<P> candidate : path.known) {
            switch (candidate.state) {
                case ASKED -> {
                    return true;
                }
                case HEARD -> {
                    if (queried < requestsMax) {
                        return true;
                    }
                }
                case ANSWERED -> alive++;
                case SLOW, FAILED -> {}
            }
            if (alive == closest) {
                return false;
            }
        }
        return false;
    }

    /** Returns the closest peers that have responded, nearest first. */
    public List<P> closest() {
        return all.values().stream()
                .filter(candidate -> candidate.state == State.ANSWERED)
                .sorted(Comparator.comparing(candidate -> candidate.key, target::compareDistance))
                .limit(closest)
                .map(candidate -> candidate.peer)
                .toList();
    }

    /** Returns the number of requests made. */
    public int queried() {
        return queried;
    }

    /** Returns the number of hops that led to a peer, or −1 if the peer is unknown. */
    public int depth(P peer) {
        Candidate<P> candidate = all.get(peer);
        return candidate == null ? -1 : candidate.depth;
    }
}
