package dev.starling.testbed.srp;

import dev.starling.core.Bytes;
import dev.starling.sim.Drop;
import dev.starling.srp.SrpConfig;
import dev.starling.srp.SrpEvent;
import java.time.Duration;
import java.util.List;

/** Sends a message of 1 MiB to a group, followed by a small message from the same peer. */
final class LargeMessage {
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

    private LargeMessage() {}

    /**
     * Executes one run.
     *
     * @param slow whether every host has an uplink of 8 Mbit/s with a queue of 256 kB
     */
    static Result run(int subscribers, boolean slow, long seed) {
        Town town = new Town(seed, SrpConfig.DEFAULT);
        for (int i = 0; i <= subscribers; i++) {
            town.add(Town.SUBSCRIBERS);
            town.simulator.run(Duration.ofMillis(100));
        }
        town.run(WAIT_S);
        if (slow) {
            town.simulator.links(town.simulator.links().bandwidth(SLOW_BITS, SLOW_QUEUE_BYTES));
        }
        long before = town.simulator.sent();
        Resident publisher = town.any(town.residents);
        int[] packets = new int[1];
        publisher.watcher = event -> packets[0] += event instanceof SrpEvent.Stored ? 1 : 0;
        byte[] content = new byte[BYTES];
        town.random.nextBytes(content);
        Spread.Sent large = new Spread.Sent(publisher.publish(Bytes.wrap(content), 0), publisher, town.nowNs());
        town.run(slow ? SLOW_WORD_S : 0);
        Spread.Sent word = Spread.Sent.by(town, publisher);
        town.run(slow ? SLOW_WAIT_S : WAIT_S);
        List<Double> larges = large.delaysS(town.residents, town.nowNs());
        List<Double> words = word.delaysS(town.residents, town.nowNs());
        int wordFirst = 0;
        for (int i = 0; i < subscribers; i++) {
            wordFirst += words.get(i) < larges.get(i) ? 1 : 0;
        }
        long reached = town.residents.stream()
                .filter(each -> each.has(large.id(), town.nowNs()))
                .count();
        return new Result(
                reached / (double) subscribers,
                larges.stream().mapToDouble(delay -> delay).max().orElse(0),
                words.stream().mapToDouble(delay -> delay).max().orElse(0),
                wordFirst / (double) subscribers,
                mean(town, "in.publish") / packets[0],
                mean(town, "in.query") / 2,
                town.simulator.drops(Drop.QUEUE) / (double) (town.simulator.sent() - before));
    }

    private static double mean(Town town, String counter) {
        return town.residents.stream()
                .mapToLong(each -> each.count(counter))
                .average()
                .orElse(0);
    }
}
