package dev.starling.testbed.srp;

import dev.starling.core.Bytes;
import dev.starling.srp.SrpConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The experiment of SRP's original description: the latency and cost of delivering messages to subscribers, and the
 * idle traffic.
 */
final class Spread {
    static final int MESSAGES = 5;
    /** The interval between messages, long enough that no message benefits from the repair of another. */
    static final int APART_S = 4;

    private static final int SETTLING_S = 50;
    /** Smaller networks need every possible link, and spend minutes trying to traverse symmetric NATs. */
    private static final int FEW = 64;

    private static final int FEW_SETTLING_S = 300;
    /** One period of the least frequent idle activity. */
    private static final int IDLE_S = 120;

    private static final int TAIL_S = 10;
    private static final long IN_TIME_NS = 2_500_000_000L;
    private static final int CHURNING_S = 30;
    private static final int AFTER_CHURN_S = 5;
    private static final int ONLINE_S = 2;

    /**
     * The results of a run without churn.
     *
     * @param inTime the fraction of deliveries within 2.5 s
     * @param lastS the mean time until the last subscriber had a message
     * @param extraDatagrams the datagrams of all types per peer and message, beyond the idle rate and one copy per peer
     * @param delaysS the delays of all deliveries
     */
    record Calm(
            double inTime,
            double lastS,
            double extraDatagrams,
            double idleDatagrams,
            double idleBytes,
            List<Double> delaysS) {}

    private Spread() {}

    static Calm calm(int peers, long seed) {
        Town town = new Town(seed, SrpConfig.DEFAULT);
        town.populate(peers);
        town.run(peers < FEW ? FEW_SETTLING_S : SETTLING_S);
        long datagrams = town.simulator.sent();
        long bytes = town.simulator.sentBytes();
        town.run(IDLE_S);
        double idle = (town.simulator.sent() - datagrams) / (double) IDLE_S;
        double idleBytes = (town.simulator.sentBytes() - bytes) / (double) IDLE_S;
        datagrams = town.simulator.sent();
        List<Sent> sent = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i++) {
            sent.add(Sent.by(town, town.any(town.subscribers())));
            town.run(APART_S);
        }
        town.run(TAIL_S);
        double cost = town.simulator.sent() - datagrams - idle * (MESSAGES * APART_S + TAIL_S);
        List<Double> delays = new ArrayList<>();
        double last = 0;
        for (Sent message : sent) {
            List<Double> own = message.delaysS(town.subscribers(), town.nowNs());
            delays.addAll(own);
            last += own.stream().mapToDouble(delay -> delay).max().orElse(0) / MESSAGES;
        }
        double inTime = delays.stream()
                        .filter(delay -> delay * Town.SECOND <= IN_TIME_NS)
                        .count()
                / (double) delays.size();
        return new Calm(inTime, last, cost / MESSAGES / peers - 1, idle / peers, idleBytes / peers, delays);
    }

    /** A published message. */
    record Sent(Bytes id, Resident by, long atNs) {
        static Sent by(Town town, Resident publisher) {
            return new Sent(publisher.publish(Bytes.utf8("at " + town.nowNs()), 0), publisher, town.nowNs());
        }

        /** Returns each subscriber's delay. A missing delivery counts as occurring just after the end. */
        List<Double> delaysS(List<Resident> subscribers, long endNs) {
            return subscribers.stream()
                    .filter(subscriber -> subscriber != by)
                    .map(subscriber -> (subscriber.delivered.getOrDefault(id, endNs + 1) - atNs) / (double) Town.SECOND)
                    .toList();
        }
    }

    /**
     * Runs with churn: peers crash, and each is replaced by a new one.
     *
     * @param perMinute the fraction of peers replaced per minute
     * @return the fraction of subscribers that have a message 5 s after its publication, among those online for at
     *     least 2 s by then
     */
    static double churning(int peers, double perMinute, long seed) {
        Town town = new Town(seed, SrpConfig.DEFAULT);
        town.populate(peers);
        town.run(TAIL_S);
        replaceFromNowOn(town, perMinute * peers / 60);
        town.run(CHURNING_S);
        long there = 0;
        long have = 0;
        for (int i = 0; i < MESSAGES; i++) {
            List<Resident> online = online(town);
            Sent message = Sent.by(town, town.any(online.isEmpty() ? town.subscribers() : online));
            town.run(AFTER_CHURN_S);
            for (Resident subscriber : online(town)) {
                if (subscriber != message.by()) {
                    there++;
                    have += subscriber.has(message.id(), town.nowNs()) ? 1 : 0;
                }
            }
        }
        return have / (double) there;
    }

    private static List<Resident> online(Town town) {
        return town.subscribers().stream()
                .filter(subscriber -> town.nowNs() - subscriber.bornNs >= ONLINE_S * Town.SECOND)
                .toList();
    }

    private static void replaceFromNowOn(Town town, double perSecond) {
        town.simulator.at(town.nowNs() + town.gapNs(perSecond), () -> {
            Resident gone = town.residents.remove(town.random.nextInt(town.residents.size()));
            gone.vanish();
            town.add(Objects.requireNonNull(gone.group));
            replaceFromNowOn(town, perSecond);
        });
    }
}
