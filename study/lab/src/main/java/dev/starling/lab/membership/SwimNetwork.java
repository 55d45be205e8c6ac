package dev.starling.lab.membership;

import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.membership.swim.SwimConfig;
import dev.starling.overlay.membership.swim.SwimMachine;
import dev.starling.overlay.membership.swim.SwimMessage;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.IntStream;

/** A simulated network that runs SWIM. All peers know each other from the start, and their periods are synchronized. */
public final class SwimNetwork extends DatagramNetwork<SwimMessage, SwimMachine> {
    private static final int SAMPLES = 400;

    public SwimNetwork(RunSeeds seeds, int peers, Links links, SwimConfig config, FailureDetectionStats tally) {
        super(seeds, peers, links, p -> new SwimMachine(config, p, peers, 0), tally);
    }

    @Override
    public boolean complete() {
        return true;
    }

    @Override
    int[] view(int peer) {
        return IntStream.range(0, machines.size())
                .filter(other -> knows(peer, other))
                .toArray();
    }

    private boolean knows(int peer, int other) {
        return peer != other && machines.get(peer).believesAlive(other);
    }

    /**
     * Records the graph metrics. The graph is nearly complete, so they are sampled, and the component search iterates
     * over the peers not yet reached instead of over the edges.
     */
    @Override
    public void measure(ObjDoubleConsumer<String> outcome, String suffix, SplittableRandom random) {
        int[] living = IntStream.range(0, machines.size()).filter(crowd::alive).toArray();
        double entries = 0;
        double dead = 0;
        int step = Math.max(1, living.length / SAMPLES);
        int sampled = 0;
        for (int i = 0; i < living.length; i += step) {
            sampled++;
            for (int other = 0; other < machines.size(); other++) {
                if (knows(living[i], other)) {
                    entries += crowd.alive(other) ? 1 : 0;
                    dead += crowd.alive(other) ? 0 : 1;
                }
            }
        }
        double largest = (double) largestComponent(living) / living.length;
        outcome.accept("connected" + suffix, largest == 1 ? 1 : 0);
        outcome.accept("largestComponent" + suffix, largest);
        outcome.accept("degree" + suffix, entries / sampled);
        outcome.accept("inDegreeSd" + suffix, Double.NaN);
        outcome.accept("symmetry" + suffix, Double.NaN);
        outcome.accept("deadShare" + suffix, dead / Math.max(1, dead + entries));
        outcome.accept("clustering" + suffix, clustering(living, random));
        outcome.accept("pathLength" + suffix, pathLength(living, random));
    }

    private boolean linked(int one, int other) {
        return knows(one, other) || knows(other, one);
    }

    private int largestComponent(int[] living) {
        int[] left = living.clone();
        int count = left.length;
        int largest = 0;
        int[] queue = new int[living.length];
        while (count > 0) {
            queue[0] = left[--count];
            int end = 1;
            for (int begin = 0; begin < end; begin++) {
                int kept = 0;
                for (int i = 0; i < count; i++) {
                    if (linked(queue[begin], left[i])) {
                        queue[end++] = left[i];
                    } else {
                        left[kept++] = left[i];
                    }
                }
                count = kept;
            }
            largest = Math.max(largest, end);
        }
        return largest;
    }

    private double clustering(int[] living, SplittableRandom random) {
        int pairs = 0;
        int closed = 0;
        for (int i = 0; i < SAMPLES && living.length > 2; i++) {
            int[] three = random.ints(0, living.length)
                    .distinct()
                    .limit(3)
                    .map(at -> living[at])
                    .toArray();
            if (linked(three[0], three[1]) && linked(three[0], three[2])) {
                pairs++;
                closed += linked(three[1], three[2]) ? 1 : 0;
            }
        }
        return pairs == 0 ? Double.NaN : (double) closed / pairs;
    }

    /** Estimates the path length, assuming that two unlinked peers have a common neighbour. */
    private double pathLength(int[] living, SplittableRandom random) {
        double sum = 0;
        for (int i = 0; i < SAMPLES; i++) {
            int[] two = Arrays.stream(
                            random.ints(0, living.length).distinct().limit(2).toArray())
                    .map(at -> living[at])
                    .toArray();
            sum += linked(two[0], two[1]) ? 1 : 2;
        }
        return sum / SAMPLES;
    }

    @Override
    public void detections(ObjDoubleConsumer<String> outcome) {
        outcome.accept("detectionPeriods", tally.firstDetectionPeriods());
        outcome.accept("verdictPeriods", tally.firstVerdictPeriods());
        outcome.accept("lastVerdictPeriods", tally.lastVerdictPeriods());
    }
}
