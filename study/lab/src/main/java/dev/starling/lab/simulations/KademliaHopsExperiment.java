package dev.starling.lab.simulations;

import dev.starling.config.KadConfig;
import dev.starling.internal.core.util.Statistics;
import dev.starling.internal.libp2p.kad.Lookup;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.kad.KeySpace;
import dev.starling.lab.kad.LookupNode;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Measures consecutive Kademlia lookups for random keys from random peers, with full buckets and equal latencies. The
 * outcome contains the medians of {@code hops} until the closest peer is known, of request-response {@code rounds}
 * until the lookup ends, and of the peers {@code asked}; the means {@code hopsMean} and {@code roundsMean}; and
 * {@code success}, the fraction of lookups that found exactly the closest peers.
 *
 * @param paths the number of disjoint lookup paths
 */
public record KademliaHopsExperiment(int peers, int paths, int lookups) implements Experiment {
    /** Kademlia's concurrency parameter alpha. */
    static final int REQUESTS_AT_ONCE = 10;

    private static final int ROUND_TICKS = 2;

    /** Returns the expected number of hops of a lookup, given that each hop gains 1 + Σ (1 − (1 − 2^−j)^k) bits. */
    public static double expectedHops(int peers, int bucket) {
        double gained = 1;
        for (int j = 1; j < 64; j++) {
            gained += 1 - Math.pow(1 - Math.pow(2, -j), bucket);
        }
        return Math.log(peers) / Math.log(2) / gained;
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        KadConfig usual = KadConfig.DEFAULT;
        KadConfig.Lookup search = usual.lookup();
        KadConfig config = usual.lookup(search.concurrency(REQUESTS_AT_ONCE, paths));
        KeySpace space = new KeySpace(seeds.topology(), peers, config.bucketSize());
        Watch watch = new Watch();
        Crowd<LookupNode.Frame, KadKey, Lookup<Integer>> crowd =
                new Crowd<>(seeds, peers, Links.UNIT, i -> new LookupNode(space, config, i), watch);
        SplittableRandom random = seeds.roles();
        double[] hops = new double[lookups];
        double[] rounds = new double[lookups];
        double[] asked = new double[lookups];
        int found = 0;
        for (int i = 0; i < lookups; i++) {
            KadKey target = new KadKey(random.nextLong(), 0, 0, 0);
            int begun = crowd.tick();
            crowd.command(random.nextInt(peers), target);
            crowd.run(Integer.MAX_VALUE - 1);
            Lookup<Integer> over = watch.last();
            List<Integer> closest = space.closest(target, config.bucketSize());
            // The peers in the local routing table count as the first hop.
            hops[i] = over.depth(closest.getFirst()) + 1;
            rounds[i] = (double) (crowd.tick() - begun) / ROUND_TICKS;
            asked[i] = over.queried();
            found += over.closest().equals(closest) ? 1 : 0;
        }
        return new Outcome(seed)
                .with("hops", median(hops))
                .with("rounds", median(rounds))
                .with("asked", median(asked))
                .with("hopsMean", Statistics.mean(hops))
                .with("roundsMean", Statistics.mean(rounds))
                .with("hopsExpected", expectedHops(peers, config.bucketSize()))
                .with("success", (double) found / lookups);
    }

    private static double median(double[] values) {
        return Statistics.interpolatedQuantile(Arrays.stream(values).sorted().toArray(), 0.5);
    }

    private static final class Watch implements CrowdWatch<LookupNode.Frame, Lookup<Integer>> {
        private Lookup<Integer> last = new Lookup<>(new KadKey(0, 0, 0, 0), 1, 1, 1, 1, peer -> new KadKey(0, 0, 0, 0));

        Lookup<Integer> last() {
            return last;
        }

        @Override
        public void event(int peer, int tick, Lookup<Integer> event) {
            last = event;
        }
    }
}
