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
 * Asks ever closer peers for those that are closest to a key. The search is divided into paths that share no peer, so that whoever lies
 * leads one of them astray and not the others (S/Kademlia, 4.4). A path is over when the closest that it knows have answered.
 *
 * <p>Order of calls: {@link #begin}, then whenever something has changed {@link #next}, and {@link #answered}, {@link #slow} or {@link
 * #failed} for each that it returned, until {@link #isOver}.
 *
 * @param <P> peers, with value equality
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
        /** The same peer at another place, as somebody else has told of it. */
        @Nullable
        P second;

        boolean askedAgain;
        final KadKey key;
        State state = State.HEARD;
        /** By which it is asked. */
        @Nullable
        Path<P> path;
        /** How many have led to it. */
        final int depth;

        Candidate(P peer, KadKey key, int depth) {
            this.peer = peer;
            this.key = key;
            this.depth = depth;
        }
    }

    private static final class Path<P> {
        /** Nearest first. */
        final List<Candidate<P>> known = new ArrayList<>();

        final int atOnce;
        int underWay;
        /** Answers in a row that told of nobody closer than those who were known. */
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
     * @param closest how many are wanted
     * @param atOnce how many are asked at once, over all paths
     * @param paths 1 or more
     * @param asksMax how many are asked at most
     */
    public Lookup(KadKey target, int closest, int atOnce, int paths, int asksMax, Function<? super P, KadKey> keyOf) {
        this(target, closest, atOnce, paths, asksMax, keyOf, (one, other) -> false);
    }

    /**
     * The same where peers are told of with their places. Who fails at the first is asked once more at another, or one wrong address
     * would hide a peer from all paths.
     *
     * @param elsewhere whether two words on the same peer lead to different places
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

    /** Where it looks. */
    public KadKey target() {
        return target;
    }

    /** The peers to begin with, nearest first: each path gets its share. */
    public void begin(List<P> known) {
        for (int i = 0; i < known.size(); i++) {
            add(paths.get(i % paths.size()), known.get(i), 0);
        }
    }

    /** Whether the peer is closer than all that were known on this path. */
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

    /** Whom to ask now; each is returned once for a place. */
    public List<P> next() {
        List<P> now = new ArrayList<>();
        for (Path<P> path : paths) {
            // Nobody closer has come up for a while: what is left is to hear the others out (Maymounkov and Mazières,
            // 2.3).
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

    /** The nearest of a path's closest that nobody has asked. */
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

    /** A peer has told of these; more than are wanted are not looked at. */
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

    /** A peer takes its time: it may still answer, but is waited for only where half of the closest do. */
    public void slow(P peer) {
        done(peer, State.SLOW);
    }

    /** A peer will not answer. */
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

    /** Nobody else is asked. */
    public void stop() {
        stopped = true;
    }

    /** Whether nobody is to be asked or waited for. */
    public boolean isOver() {
        if (stopped) {
            return true;
        }
        return paths.stream().noneMatch(this::isOpen) && !areClosestSlow();
    }

    /** Where half of them take their time it is our own line that is slow, and without them nothing is known. */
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

    /** Whether one of a path's closest is still to be asked or heard. */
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

    /** The closest that have answered, nearest first. */
    public List<P> closest() {
        return all.values().stream()
                .filter(candidate -> candidate.state == State.ANSWERED)
                .sorted(Comparator.comparing(candidate -> candidate.key, target::compareDistance))
                .limit(closest)
                .map(candidate -> candidate.peer)
                .toList();
    }

    /** How many peers were asked. */
    public int asked() {
        return asked;
    }

    /** How many peers led to this one; −1 where it has not been heard of. */
    public int depth(P peer) {
        Candidate<P> candidate = all.get(peer);
        return candidate == null ? -1 : candidate.depth;
    }
}
