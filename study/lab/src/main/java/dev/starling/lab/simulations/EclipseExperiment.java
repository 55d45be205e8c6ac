package dev.starling.lab.simulations;

import static dev.starling.internal.core.util.Millis.MINUTE_MS;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.KadWish;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.kad.KadNetwork;
import dev.starling.libp2p.DhtEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Measures an eclipse attack on a provider record. The attackers' IDs are generated to be the closest to the key; they
 * store nothing and return only each other. The outcome contains the fraction of lookups that find a record published
 * {@code before} the attackers joined, the fraction for one published {@code after}, and their mean as {@code success}.
 *
 * @param hostile the number of attackers
 * @param defended whether nodes widen a query when a key has improbably many close neighbours
 */
record EclipseExperiment(int peers, int hostile, boolean defended, int searches) implements Experiment {
    private static final int JOINING = 5 * MINUTE_MS;
    private static final int SETTLING = 3 * MINUTE_MS;
    private static final int SEARCHING = 2 * MINUTE_MS;
    /** The factor by which the attackers are closer to the key than the closest honest node is expected to be. */
    private static final int CLOSER = 16;

    @Override
    public Outcome run(long seed) {
        double before = found(seed, true);
        double after = found(seed, false);
        return new Outcome(seed)
                .with("success", (before + after) / 2)
                .with("before", before)
                .with("after", after);
    }

    /**
     * Returns the fraction of lookups that find a record published before ({@code early}) or after the attackers
     * joined.
     */
    private double found(long seed, boolean early) {
        SplittableRandom random = new SplittableRandom(seed);
        Bytes key = KadNetwork.id(random).bytes();
        KadConfig usual = KadConfig.DEFAULT;
        KadConfig.Lookup search = usual.lookup();
        KadConfig config = defended ? usual : usual.lookup(search.regionMax(0));
        KadNetwork network = new KadNetwork(seed, peers, attackerIds(KadKey.of(key), random), config);
        network.joinGradually(0, peers, JOINING);
        network.runTo(network.tick() + SETTLING);
        if (early) {
            provide(network, key);
        }
        network.joinGradually(peers, peers + hostile, MINUTE_MS);
        network.runTo(network.tick() + SETTLING);
        if (!early) {
            provide(network, key);
        }
        return searched(network, key);
    }

    private void provide(KadNetwork network, Bytes key) {
        network.startQuery(honest(network), new KadWish.Provide(key));
        network.runTo(network.tick() + MINUTE_MS);
    }

    /** Generates attacker IDs by brute force until enough are close to the key. */
    private List<PeerId> attackerIds(KadKey key, SplittableRandom random) {
        List<PeerId> ids = new ArrayList<>();
        while (ids.size() < hostile) {
            PeerId id = KadNetwork.id(random);
            if (key.distance(KadKey.of(id.bytes())) * peers * CLOSER < 1) {
                ids.add(id);
            }
        }
        return ids;
    }

    private int honest(KadNetwork network) {
        int candidate = network.randomNode();
        while (candidate >= peers) {
            candidate = network.randomNode();
        }
        return candidate;
    }

    private double searched(KadNetwork network, Bytes key) {
        network.outcomes();
        for (int i = 0; i < searches; i++) {
            network.startQuery(honest(network), new KadWish.FindProviders(key, 1));
        }
        network.runTo(network.tick() + SEARCHING);
        return (double) network.outcomes().stream()
                        .filter(outcome -> outcome.news() instanceof DhtEvent.Done)
                        .count()
                / searches;
    }
}
