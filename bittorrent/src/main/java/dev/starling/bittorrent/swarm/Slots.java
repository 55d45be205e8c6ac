package dev.starling.bittorrent.swarm;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Who may ask, decided anew each round: tit for tat (Cohen 2003). Who has everything itself gives in turn. */
public final class Slots {
    private static final int NOBODY = -1;

    /** One who wants something of us. */
    public interface Candidate {
        int peer();

        /** How much came from them lately. */
        long gave();

        /** The round in which they were last let in. */
        int lastTurn();
    }

    private final int count;
    private final int luckyRounds;
    private final boolean reciprocal;
    private int round;
    private int lucky = NOBODY;

    /**
     * The rule.
     *
     * @param count of those who are let in for what they give; one more by luck
     * @param luckyRounds after so many another one is tried
     * @param reciprocal whether it matters what they give
     */
    public Slots(int count, int luckyRounds, boolean reciprocal) {
        this.count = count;
        this.luckyRounds = luckyRounds;
        this.reciprocal = reciprocal;
    }

    /** The number of the present round. */
    public int round() {
        return round;
    }

    /** Begins a round; those who may ask in it. */
    public Set<Integer> next(List<? extends Candidate> wanting, boolean complete, RandomGenerator random) {
        round++;
        List<Candidate> interested = new ArrayList<>(wanting);
        shuffle(interested, random);
        if (complete || !reciprocal) {
            // By luck or, for who has all, in turn.
            interested.sort(Comparator.comparingInt(one -> complete ? one.lastTurn() : 0));
        } else {
            interested.sort(Comparator.comparingLong((Candidate one) -> -one.gave()));
        }
        Set<Integer> open = new TreeSet<>();
        for (int i = 0; i < Math.min(count, interested.size()); i++) {
            open.add(interested.get(i).peer());
        }
        addLucky(interested, open, random);
        return open;
    }

    /** One more, whatever it gives: how better partners are found, and how newcomers get their first piece. */
    private void addLucky(List<Candidate> interested, Set<Integer> open, RandomGenerator random) {
        boolean stays = round % luckyRounds != 0
                && interested.stream().anyMatch(one -> one.peer() == lucky)
                && !open.contains(lucky);
        if (!stays) {
            List<Integer> others = new ArrayList<>();
            for (Candidate one : interested) {
                if (!open.contains(one.peer())) {
                    others.add(one.peer());
                }
            }
            lucky = others.isEmpty() ? NOBODY : others.get(random.nextInt(others.size()));
        }
        if (lucky != NOBODY) {
            open.add(lucky);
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
