package dev.starling.lab.srp;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.core.util.Statistics;
import dev.starling.internal.simulator.Drop;
import dev.starling.internal.srp.SrpEvent;
import java.time.Duration;
import java.util.List;

/** Sends a message of 1 MiB to a group, followed by a small message from the same peer. */
final class LargeMessageExperiment {
    private static final int BYTES = 1 << 20;
    private static final int WAIT_S = 15;
    private static final int SLOW_WAIT_S = 60;
    private static final long SLOW_BITS = 8_000_000;
    private static final int SLOW_QUEUE_BYTES = 262_144;

    /** On slow links, the small message is sent after the queues have had time to fill. */
    private static final int SLOW_WORD_S = 4;

    /**
     * The results of a run.
     *
     * @param reached the fraction of subscribers that received the large message
     * @param lastS the time of its last delivery
     * @param wordLastS the time of the small message's last delivery
     * @param wordFirst the fraction of subscribers that received the small message first
     * @param copies the PUBLISH datagrams per packet and peer
     * @param asked the number of packets that a peer requested by ID
     * @param overflow the fraction of datagrams dropped by full queues
     */
    record Result(
            double reached,
            double lastS,
            double wordLastS,
            double wordFirst,
            double copies,
            double asked,
            double overflow) {}

    private LargeMessageExperiment() {}

    /**
     * Executes one run.
     *
     * @param slow whether every host has an uplink of 8 Mbit/s with a queue of 256 kB
     */
    static Result run(int subscribers, boolean slow, long seed) {
        SimulatedSrpNetwork network = new SimulatedSrpNetwork(seed, SrpConfig.DEFAULT);
        for (int i = 0; i <= subscribers; i++) {
            network.add(SimulatedSrpNetwork.SUBSCRIBERS);
            network.simulator.run(Duration.ofMillis(100));
        }
        network.run(WAIT_S);
        if (slow) {
            network.simulator.links(network.simulator.links().bandwidth(SLOW_BITS, SLOW_QUEUE_BYTES));
        }
        long before = network.simulator.sent();
        SimulatedSrpPeer publisher = network.pickRandom(network.residents);
        int[] packets = new int[1];
        publisher.watcher = event -> packets[0] += event instanceof SrpEvent.Stored ? 1 : 0;
        byte[] content = new byte[BYTES];
        network.random.nextBytes(content);
        SpreadExperiment.Sent large =
                new SpreadExperiment.Sent(publisher.publish(Bytes.wrap(content), 0), publisher, network.nowNs());
        network.run(slow ? SLOW_WORD_S : 0);
        SpreadExperiment.Sent word = SpreadExperiment.Sent.by(network, publisher);
        network.run(slow ? SLOW_WAIT_S : WAIT_S);
        List<Double> larges = large.delaysS(network.residents, network.nowNs());
        List<Double> words = word.delaysS(network.residents, network.nowNs());
        int wordFirst = 0;
        for (int i = 0; i < subscribers; i++) {
            wordFirst += words.get(i) < larges.get(i) ? 1 : 0;
        }
        long reached = network.residents.stream()
                .filter(each -> each.has(large.id(), network.nowNs()))
                .count();
        return new Result(
                reached / (double) subscribers,
                larges.stream().mapToDouble(delay -> delay).max().orElse(0),
                words.stream().mapToDouble(delay -> delay).max().orElse(0),
                wordFirst / (double) subscribers,
                mean(network, "in.publish") / packets[0],
                mean(network, "in.query") / 2,
                network.simulator.drops(Drop.QUEUE) / (double) (network.simulator.sent() - before));
    }

    private static double mean(SimulatedSrpNetwork network, String counter) {
        return Statistics.mean(network.residents, each -> (double) each.count(counter));
    }
}
