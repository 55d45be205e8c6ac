package dev.starling.lab.claims;

import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.GraphKind;
import dev.starling.lab.experiment.Outcome;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.SplittableRandom;

/**
 * Removes random or highest-degree peers from a graph. The outcome contains {@code largest}, the fraction of remaining
 * peers in the largest connected component, and {@code parts}, the number of components.
 */
record RemovalExperiment(GraphKind graph, int peers, double share, boolean targeted) implements Experiment {
    @Override
    public String label(String name) {
        return name.equals("largest") ? "Share of peers in the largest component" : "Components";
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        Graph drawn = graph.draw(peers, seeds.topology());
        SplittableRandom random = seeds.roles();
        double[] rank = new double[peers];
        Arrays.setAll(rank, p -> targeted ? -drawn.degree(p) + random.nextDouble() : random.nextDouble());
        Integer[] order = new Integer[peers];
        Arrays.setAll(order, p -> p);
        Arrays.sort(order, Comparator.comparingDouble(p -> rank[p]));
        boolean[] gone = new boolean[peers];
        int count = (int) (peers * share);
        for (int i = 0; i < count; i++) {
            gone[order[i]] = true;
        }
        int largest = 0;
        int parts = 0;
        for (int peer = 0; peer < peers; peer++) {
            if (!gone[peer]) {
                parts++;
                largest = Math.max(largest, part(drawn, gone, peer));
            }
        }
        return new Outcome(seed)
                .with("largest", (double) largest / (peers - count))
                .with("parts", parts);
    }

    /** Returns the size of a peer's component, and marks its peers as visited. */
    private static int part(Graph graph, boolean[] gone, int peer) {
        ArrayDeque<Integer> queue = new ArrayDeque<>();
        queue.add(peer);
        gone[peer] = true;
        int size = 0;
        while (!queue.isEmpty()) {
            int one = queue.remove();
            size++;
            for (int i = 0; i < graph.degree(one); i++) {
                int next = graph.neighbour(one, i);
                if (!gone[next]) {
                    gone[next] = true;
                    queue.add(next);
                }
            }
        }
        return size;
    }
}
