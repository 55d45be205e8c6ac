package dev.starling.kad.search;

import dev.starling.kad.wire.KadKey;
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
 * <p>Call {@link #begin} first, and then {@link #next} after every change, until {@link #isOver}. For each peer that
 * {@link #next} returns, call {@link #answered}, {@link #slow} or {@link #failed}.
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
        P second;

        boolean askedAgain;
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

        final int atOnce;
        int underWay;
        /** The number of consecutive responses that contained no closer peer. */
        int inVain;

        Path(int atOnce) {
            this.atOnce = atOnce;
        }
    }

    private final KadKey target;
    private final int closest;
    private final int asksMax;
    private final Function<? super P, KadKey> keyOf;
    private final BiPredicate<? super P, ? super P> elsewhere;
    private final List<Path<P>> paths = new ArrayList<>();
    private final Map<P, Candidate<P>> all = new HashMap<>();
    private int asked;
    private boolean stopped;

    /**
     * Creates a lookup for peers without addresses.
     *
     * @param closest the number of peers to find
     * @param atOnce the number of concurrent requests over all paths
     * @param paths the number of disjoint paths, at least 1
     * @param asksMax the maximum number of requests
     */
    public Lookup(KadKey target, int closest, int atOnce, int paths, int asksMax, Function<? super P, KadKey> keyOf) {
        this(target, closest, atOnce, paths, asksMax, keyOf, (one, other) -> false);
    }

    /**
     * Creates a lookup for peers that are reported with addresses. A peer that fails at its first addresses is retried
     * once at different ones, because one false address could otherwise hide it from all paths.
     *
     * @param elsewhere tests whether two reports of the same peer have different addresses
     */
    public Lookup(
            KadKey target,
            int closest,
            int atOnce,
            int paths,
            int asksMax,
            Function<? super P, KadKey> keyOf,
            BiPredicate<? super P, ? super P> elsewhere) {
        this.elsewhere = elsewhere;
        this.target = target;
        this.closest = closest;
        this.asksMax = asksMax;
        this.keyOf = keyOf;
        for (int i = 0; i < paths; i++) {
            this.paths.add(new Path<>(Math.max(1, atOnce / paths + (i < atOnce % paths ? 1 : 0))));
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
                && candidate.second == null
                && elsewhere.test(candidate.peer, peer)) {
            candidate.second = peer;
            tryElsewhere(candidate);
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

    private void tryElsewhere(Candidate<P> candidate) {
        P second = candidate.second;
        if (second != null && candidate.state == State.FAILED && !candidate.askedAgain) {
            candidate.askedAgain = true;
            candidate.peer = second;
            candidate.state = State.HEARD;
        }
    }

    /** Returns the peers to query now. A peer is returned a second time only with different addresses. */
    public List<P> next() {
        List<P> now = new ArrayList<>();
        for (Path<P> path : paths) {
            // The path has stopped making progress, so query all remaining close peers at once (Maymounkov and
            // Mazières, 2.3).
            int atOnce = path.inVain >= path.atOnce ? closest : path.atOnce;
            for (Candidate<P> candidate = atOnce > path.underWay ? open(path) : null;
                    candidate != null && asked < asksMax && !stopped;
                    candidate = atOnce > path.underWay ? open(path) : null) {
                candidate.state = State.ASKED;
                candidate.path = path;
                path.underWay++;
                asked++;
                now.add(candidate.peer);
            }
        }
        return now;
    }

    /** Returns the nearest candidate among the path's closest that has not been queried, or null. */
    private @Nullable Candidate<P> open(Path<P> path) {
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
    public void answered(P from, List<P> closer) {
        Candidate<P> teller = all.get(from);
        if (teller == null || teller.path == null || teller.state == State.ANSWERED) {
            return;
        }
        Path<P> path = teller.path;
        if (teller.state == State.ASKED) {
            path.underWay--;
        }
        teller.state = State.ANSWERED;
        boolean nearer = false;
        for (P peer : closer.subList(0, Math.min(closer.size(), 2 * closest))) {
            nearer |= add(path, peer, teller.depth + 1);
        }
        path.inVain = nearer ? 0 : path.inVain + 1;
    }

    /**
     * Marks a peer as slow. It may still respond, but the lookup waits for it only if half of the closest peers are
     * slow.
     */
    public void slow(P peer) {
        done(peer, State.SLOW);
    }

    /** Marks a peer as failed. */
    public void failed(P peer) {
        done(peer, State.FAILED);
    }

    private void done(P peer, State state) {
        Candidate<P> candidate = all.get(peer);
        if (candidate != null && candidate.path != null && candidate.state != State.ANSWERED) {
            if (candidate.state == State.ASKED) {
                candidate.path.underWay--;
            }
            candidate.state = state;
            tryElsewhere(candidate);
        }
    }

    /** Stops the lookup, so that no further peers are queried. */
    public void stop() {
        stopped = true;
    }

    /** Returns whether there are no more peers to query or wait for. */
    public boolean isOver() {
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
                    if (asked < asksMax) {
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
    public int asked() {
        return asked;
    }

    /** Returns the number of hops that led to a peer, or −1 if the peer is unknown. */
    public int depth(P peer) {
        Candidate<P> candidate = all.get(peer);
        return candidate == null ? -1 : candidate.depth;
    }
}
