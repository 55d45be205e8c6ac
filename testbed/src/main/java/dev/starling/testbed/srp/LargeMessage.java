package dev.starling.testbed.srp;

import dev.starling.core.Bytes;
import dev.starling.srp.SrpConfig;
import dev.starling.srp.SrpEvent;
import java.time.Duration;
import java.util.List;

/** A mebibyte to a group, and a word right behind it from the same peer. */
final class LargeMessage {
    private static final int BYTES = 1 << 20;
    private static final int WAIT_S = 15;

    /**
     * @param reached the share of the subscribers that got the large message
     * @param lastS when the last one did
     * @param wordLastS the same of the word
     * @param wordFirst the share of the subscribers that had the word before
     * @param copies PUBLISH datagrams, a packet and peer
     * @param asked how many packets a peer has asked for by their ids
     */
    record Result(double reached, double lastS, double wordLastS, double wordFirst, double copies, double asked) {}

    private LargeMessage() {}

    static Result run(int subscribers, long seed) {
        Town town = new Town(seed, SrpConfig.DEFAULT);
        for (int i = 0; i <= subscribers; i++) {
            town.add(Town.SUBSCRIBERS);
            town.simulator.run(Duration.ofMillis(100));
        }
        town.run(WAIT_S);
        Resident publisher = town.any(town.residents);
        int[] packets = new int[1];
        publisher.watcher = event -> packets[0] += event instanceof SrpEvent.Stored ? 1 : 0;
        byte[] content = new byte[BYTES];
        town.random.nextBytes(content);
        Spread.Sent large = new Spread.Sent(publisher.publish(Bytes.wrap(content), 0), publisher, town.nowNs());
        Spread.Sent word = Spread.Sent.by(town, publisher);
        town.run(WAIT_S);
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
                mean(town, "in.query") / 2);
    }

    private static double mean(Town town, String counter) {
        return town.residents.stream()
                .mapToLong(each -> each.count(counter))
                .average()
                .orElse(0);
    }
}
