package dev.starling.testbed.demo;

import dev.starling.core.Bytes;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.EpidemicEvent;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.View;
import dev.starling.overlay.epidemic.gossip.GossipConfig;
import dev.starling.overlay.epidemic.gossip.GossipMachine;
import dev.starling.overlay.epidemic.gossip.GossipMessage;
import dev.starling.testbed.demo.HopNetwork.Arrival;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** The spread of one message from peer 0 by gossip, in synchronous rounds. */
final class GossipRun {
    private static final int ROUND_MS = 1000;

    /**
     * The figures of one round.
     *
     * @param informed the number of peers that have the message after it
     * @param copies the copies of the message that were sent, including the duplicates
     */
    record Round(int number, int informed, int copies, int duplicates, int requests) {}

    private final int peers;
    private final HopNetwork<GossipMessage, Publish, EpidemicEvent> network;
    private final BitSet informed = new BitSet();
    private final List<Round> rounds = new ArrayList<>();

    GossipRun(long seed, int peers, GossipConfig.Mode mode) {
        this.peers = peers;
        GossipConfig config = GossipConfig.DEFAULT.mode(mode).period(Duration.ofMillis(ROUND_MS));
        // The peers act in the middle of each period, so that a round's messages arrive within it.
        List<GossipMachine> machines = IntStream.range(0, peers)
                .mapToObj(peer -> new GossipMachine(config, View.full(peer, peers), config.periodNs() / 2))
                .toList();
        network = new HopNetwork<>(seed, machines, (event, peer) -> {
            if (event instanceof Delivered) {
                informed.set(peer);
            }
        });
        network.command(0, new Publish(new Item(1, Bytes.EMPTY)));
    }

    /** Runs one round, and returns its messages. */
    List<Arrival<GossipMessage, EpidemicEvent>> round() {
        int before = informed();
        List<Arrival<GossipMessage, EpidemicEvent>> arrivals = network.advance(ROUND_MS);
        int requests = (int) arrivals.stream()
                .filter(arrival -> arrival.message() instanceof GossipMessage.Pull)
                .count();
        int copies = arrivals.size() - requests;
        rounds.add(new Round(rounds.size() + 1, informed(), copies, copies - (informed() - before), requests));
        return arrivals;
    }

    boolean hasReached(int percent) {
        return 100 * informed() >= percent * peers;
    }

    /** Runs until this share of the peers has the message, and returns the number of rounds that this call took. */
    int spreadTo(int percent) {
        int before = rounds.size();
        while (!hasReached(percent)) {
            round();
        }
        return rounds.size() - before;
    }

    int informed() {
        return informed.cardinality();
    }

    boolean isInformed(int peer) {
        return informed.get(peer);
    }

    List<Round> rounds() {
        return List.copyOf(rounds);
    }

    int total(ToIntFunction<Round> figure) {
        return rounds.stream().mapToInt(figure).sum();
    }

    int nowMs() {
        return network.nowMs();
    }
}
