package dev.starling.internal.torrent.swarm;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The choking algorithm: tit for tat with an optimistic unchoke (Cohen 2003). A seeder unchokes its peers round robin.
 */
public final class Slots {
    private static final int NONE = -1;

    /** A peer that is interested. */
    public interface Candidate {
        int peer();

        /** Returns the bytes recently received from the peer. */
        long gave();

        /** Returns the round in which the peer was last unchoked. */
        int lastTurn();
    }

    private final int count;
    private final int optimisticRounds;
    private final boolean reciprocal;
    private int round;
    private int optimistic = NONE;

    /**
     * Creates the algorithm.
     *
     * @param count the number of regular upload slots; the optimistic unchoke is additional
     * @param optimisticRounds the number of rounds after which the optimistic unchoke moves on
     * @param reciprocal whether peers are ranked by what they upload
     */
    public Slots(int count, int optimisticRounds, boolean reciprocal) {
        this.count = count;
        this.optimisticRounds = optimisticRounds;
        this.reciprocal = reciprocal;
    }

    /** Returns the number of the current round. */
    public int round() {
        return round;
    }

    /** Starts a round and returns the peers to unchoke. */
    public Set<Integer> next(List<? extends Candidate> wanting, boolean complete, RandomGenerator random) {
        round++;
        List<Candidate> interested = new ArrayList<>(wanting);
        shuffle(interested, random);
        if (complete || !reciprocal) {
            // The order is random or, for a seeder, round robin.
            interested.sort(Comparator.comparingInt(one -> complete ? one.lastTurn() : 0));
        } else {
            interested.sort(Comparator.comparingLong((Candidate one) -> -one.gave()));
        }
        Set<Integer> open = new TreeSet<>();
        for (int i = 0; i < Math.min(count, interested.size()); i++) {
            open.add(interested.get(i).peer());
        }
        addOptimistic(interested, open, random);
        return open;
    }

    /** Adds the optimistic unchoke, which discovers better peers and gives newcomers their first piece. */
    private void addOptimistic(List<Candidate> interested, Set<Integer> open, RandomGenerator random) {
        boolean stays = round % optimisticRounds != 0
                && interested.stream().anyMatch(one -> one.peer() == optimistic)
                && !open.contains(optimistic);
        if (!stays) {
            List<Integer> others = new ArrayList<>();
            for (Candidate one : interested) {
                if (!open.contains(one.peer())) {
                    others.add(one.peer());
                }
            }
            optimistic = others.isEmpty() ? NONE : others.get(random.nextInt(others.size()));
        }
        if (optimistic != NONE) {
            open.add(optimistic);
        }
    }

    private static void shuffle(List<Candidate> list, RandomGenerator random) {
        for (int i = list.size() - 1; i > 0; i--) {
            int j = random.nextInt(i + 1);
            Candidate one = list.get(i);
            list.set(i, list.get(j));
            list.set(j, one);
        }
    }
}
