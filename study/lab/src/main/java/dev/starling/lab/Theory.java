package dev.starling.lab;

import dev.starling.overlay.epidemic.antientropy.AntiEntropyConfig.Mode;

/** Theoretical predictions, as closed forms or as equations solved by fixed-point iteration. */
public final class Theory {
    private static final int STEPS = 100_000;

    private Theory() {}

    /**
     * Returns the number of rounds until unlimited push gossip has reached all peers (Pittel 1987, with f copies
     * arriving per round instead of one).
     */
    public static double pushRounds(double peers, double arriving) {
        return Math.log(peers) / Math.log1p(arriving) + Math.log(peers) / arriving;
    }

    /** Returns the fraction π of peers that infect-and-die gossip reaches unless it dies out early: π = 1 − e^(−fπ). */
    public static double infectAndDieReach(double arriving) {
        double share = 1;
        for (int i = 0; i < STEPS; i++) {
            share = -Math.expm1(-arriving * share);
        }
        return share;
    }

    /**
     * Returns the residue s of push rumor mongering with feedback and coin: s = e^(−(k+1)(1−s)) (Demers et al. 1987).
     */
    public static double rumorResidue(int k) {
        double residue = 0;
        for (int i = 0; i < STEPS; i++) {
            residue = Math.exp(-(k + 1) * (1 - residue));
        }
        return residue;
    }

    /**
     * Returns the fraction of live peers that a flood reaches in a regular graph in which the fraction {@code living}
     * is alive, ignoring cycles.
     */
    public static double percolation(int degree, double living) {
        double u = 0;
        for (int i = 0; i < STEPS; i++) {
            u = 1 - living + living * Math.pow(u, degree - 1);
        }
        return 1 - Math.pow(u, degree);
    }

    /**
     * Returns the expected number of peers that a tree reaches when peers fail independently. A peer is reached only if
     * all its ancestors are alive.
     */
    public static double treeReach(int[] depths, double living) {
        double reached = 0;
        for (int depth : depths) {
            reached += depth <= 0 ? 0 : Math.pow(living, depth);
        }
        return 1 + reached;
    }

    /**
     * Returns the mean path length in a random graph with this mean degree. Each breadth-first ring contains the
     * remaining peers that have at least one link to the previous ring.
     */
    public static double randomGraphPath(int peers, double degree) {
        double path = 0;
        double reached = 1.0 / peers;
        double ring = reached;
        while (reached < 1 - 1e-9) {
            path += 1 - reached;
            ring = (1 - reached) * -Math.expm1(-degree * ring);
            reached += ring;
        }
        return path;
    }

    /**
     * Returns the probability that a SWIM probe of a live member fails: the direct ping or its ack is lost, and so is
     * one of the four messages of each indirect probe.
     */
    public static double swimMiss(double loss, int helpers) {
        double q = 1 - loss;
        return (1 - q * q) * Math.pow(1 - q * q * q * q, helpers);
    }

    /**
     * Returns the residue after one round of anti-entropy in which each peer contacts one partner, which is alive with
     * the probability {@code living}.
     */
    public static double antiEntropy(Mode mode, double residue, double loss, double living) {
        double q = 1 - loss;
        double pushed = Math.exp(-living * q * q * q * (1 - residue));
        double pulled = 1 - living * q * q * (1 - residue);
        return residue
                * switch (mode) {
                    case PUSH -> pushed;
                    case PULL -> pulled;
                    case PUSH_PULL -> pushed * pulled;
                };
    }
}
