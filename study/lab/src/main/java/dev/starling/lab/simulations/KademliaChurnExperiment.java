package dev.starling.lab.simulations;

import static dev.starling.internal.core.util.Millis.HOUR_MS;
import static dev.starling.internal.core.util.Millis.MINUTE_MS;
import static dev.starling.internal.core.util.Millis.SECOND_MS;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.Statistics;
import dev.starling.internal.libp2p.kad.KadWish;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.kad.KadNetwork;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Measures a Kademlia network under churn. Nodes leave without notice, and equally many join through a random online
 * node. Meanwhile, random nodes that have been online for a minute look up peers and providers. The initial routing
 * tables correspond to twenty minutes without churn. The outcome contains:
 *
 * <ul>
 *   <li>{@code found}: the fraction of lookups that return the address of a live node that has been online for a
 *       minute;
 *   <li>{@code closest}: the fraction of the 20 nodes closest to a random key that a lookup returns;
 *   <li>{@code provided}: the fraction of provider lookups that succeed;
 *   <li>{@code foundMs}, {@code provideMs}, {@code providerMs}: the median times to find a node, to publish a provider
 *       record, and to find that record;
 *   <li>{@code messages}: the messages per node and second, including responses.
 * </ul>
 *
 * @param churn the fraction of nodes that leave per hour
 * @param searches the number of lookups of each kind
 */
record KademliaChurnExperiment(int peers, double churn, int minutes, int searches) implements Experiment {
    /** The warm-up time, after which every bucket of a routing table has been refreshed. */
    private static final int BEFORE = 20 * MINUTE_MS;

    /** The time allowed at the end for the slowest lookup to finish. */
    private static final int LAST = 2 * MINUTE_MS;

    @Override
    public Outcome run(long seed) {
        int length = minutes * MINUTE_MS;
        int leaving = (int) Math.round(peers * churn * length / HOUR_MS);
        KadNetwork network = new KadNetwork(seed, peers + leaving, List.of(), KadConfig.DEFAULT);
        network.warmUp(peers, BEFORE);
        Tally tally = new Tally(network, new SplittableRandom(seed));
        int begin = network.tick();
        long messages = network.messages();
        int left = 0;
        int begun = 0;
        while (network.tick() < begin + length) {
            network.runTo(network.tick() + SECOND_MS);
            double share = (double) (network.tick() - begin) / length;
            for (; left < leaving * share; left++) {
                network.kill(network.randomNode());
                network.join(peers + left);
            }
            for (; begun < searches * share; begun++) {
                tally.begin();
            }
            tally.take();
        }
        double rate = (network.messages() - messages) / (minutes * 60.0) / peers;
        for (int end = network.tick() + LAST; network.tick() < end && !network.isIdle(); ) {
            network.runTo(network.tick() + SECOND_MS);
            tally.take();
        }
        return tally.put(new Outcome(seed)).with("messages", rate);
    }

    /** Starts lookups and counts their results. */
    private static final class Tally {
        private final KadNetwork network;
        private final SplittableRandom random;
        private final Set<Bytes> provided = new HashSet<>();
        private final List<Integer> foundMs = new ArrayList<>();
        private final List<Integer> provideMs = new ArrayList<>();
        private final List<Integer> providerMs = new ArrayList<>();
        private int membersSought;
        private int providersSought;
        private int closestSought;
        private int closestFound;

        Tally(KadNetwork network, SplittableRandom random) {
            this.network = network;
            this.random = random;
        }

        /** Returns a random node that has been online for at least a minute. */
        private int settled() {
            return network.randomNodeJoinedBefore(network.tick() - MINUTE_MS);
        }

        void begin() {
            PeerId wanted = network.peer(settled()).id();
            network.startQuery(settled(), new KadWish.FindPeer(wanted));
            network.startQuery(
                    settled(), new KadWish.Closest(KadNetwork.id(random).bytes()));
            network.startQuery(
                    settled(), new KadWish.Provide(KadNetwork.id(random).bytes()));
        }

        void take() {
            for (KadNetwork.Outcome outcome : network.outcomes()) {
                boolean done = outcome.news() instanceof DhtEvent.Done;
                switch (outcome.wish()) {
                    case KadWish.FindPeer(PeerId peer) -> {
                        if (network.isAlive(peer)) {
                            membersSought++;
                            count(done, outcome, foundMs);
                        }
                    }
                    case KadWish.Closest(Bytes key) -> closest(key, outcome.news());
                    case KadWish.Provide(Bytes key) -> {
                        count(done, outcome, provideMs);
                        if (done && provided.add(key)) {
                            network.startQuery(settled(), new KadWish.FindProviders(key, 1));
                        }
                    }
                    case KadWish.FindProviders providers -> {
                        providersSought++;
                        count(done, outcome, providerMs);
                    }
                    case KadWish.Put _, KadWish.Get _ ->
                        throw new IllegalStateException("unexpected query result: " + outcome);
                }
            }
        }

        private static void count(boolean done, KadNetwork.Outcome outcome, List<Integer> times) {
            if (done) {
                times.add(outcome.ticks());
            }
        }

        private void closest(Bytes key, DhtEvent news) {
            int wanted = KadConfig.DEFAULT.bucketSize();
            List<KadPeer> really = network.closest(KadKey.of(key), wanted);
            closestSought += really.size();
            if (news instanceof DhtEvent.Done(List<KadPeer> named, int asked)) {
                closestFound += (int) named.stream().filter(really::contains).count();
            }
        }

        Outcome put(Outcome outcome) {
            return outcome.with("found", (double) foundMs.size() / membersSought)
                    .with("closest", (double) closestFound / closestSought)
                    .with("provided", (double) providerMs.size() / providersSought)
                    .with("foundMs", Statistics.median(foundMs, ms -> ms))
                    .with("provideMs", Statistics.median(provideMs, ms -> ms))
                    .with("providerMs", Statistics.median(providerMs, ms -> ms));
        }
    }
}
