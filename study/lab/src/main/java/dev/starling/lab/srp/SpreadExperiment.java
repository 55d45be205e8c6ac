package dev.starling.lab.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The experiment of SRP's original description: the latency and cost of delivering messages to subscribers, and the
 * idle traffic.
 */
final class SpreadExperiment {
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
    record StableResult(
            double inTime,
            double lastS,
            double extraDatagrams,
            double idleDatagrams,
            double idleBytes,
            List<Double> delaysS) {}

    private SpreadExperiment() {}

    static StableResult runWithoutChurn(int peers, long seed) {
        SimulatedSrpNetwork network = new SimulatedSrpNetwork(seed, SrpConfig.DEFAULT);
        network.populate(peers);
        network.run(peers < FEW ? FEW_SETTLING_S : SETTLING_S);
        long datagrams = network.simulator.sent();
        long bytes = network.simulator.sentBytes();
        network.run(IDLE_S);
        double idle = (network.simulator.sent() - datagrams) / (double) IDLE_S;
        double idleBytes = (network.simulator.sentBytes() - bytes) / (double) IDLE_S;
        datagrams = network.simulator.sent();
        List<Sent> sent = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i++) {
            sent.add(Sent.by(network, network.pickRandom(network.subscribers())));
            network.run(APART_S);
        }
        network.run(TAIL_S);
        double cost = network.simulator.sent() - datagrams - idle * (MESSAGES * APART_S + TAIL_S);
        List<Double> delays = new ArrayList<>();
        double last = 0;
        for (Sent message : sent) {
            List<Double> own = message.delaysS(network.subscribers(), network.nowNs());
            delays.addAll(own);
            last += own.stream().mapToDouble(delay -> delay).max().orElse(0) / MESSAGES;
        }
        double inTime =
                delays.stream().filter(delay -> delay * SECOND <= IN_TIME_NS).count() / (double) delays.size();
        return new StableResult(inTime, last, cost / MESSAGES / peers - 1, idle / peers, idleBytes / peers, delays);
    }

    /** A published message. */
    record Sent(Bytes id, SimulatedSrpPeer by, long atNs) {
        static Sent by(SimulatedSrpNetwork network, SimulatedSrpPeer publisher) {
            return new Sent(publisher.publish(Bytes.utf8("at " + network.nowNs()), 0), publisher, network.nowNs());
        }

        /** Returns each subscriber's delay. A missing delivery counts as occurring just after the end. */
        List<Double> delaysS(List<SimulatedSrpPeer> subscribers, long endNs) {
            return subscribers.stream()
                    .filter(subscriber -> subscriber != by)
                    .map(subscriber -> (subscriber.delivered.getOrDefault(id, endNs + 1) - atNs) / (double) SECOND)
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
    static double runWithChurn(int peers, double perMinute, long seed) {
        SimulatedSrpNetwork network = new SimulatedSrpNetwork(seed, SrpConfig.DEFAULT);
        network.populate(peers);
        network.run(TAIL_S);
        replaceFromNowOn(network, perMinute * peers / 60);
        network.run(CHURNING_S);
        long there = 0;
        long have = 0;
        for (int i = 0; i < MESSAGES; i++) {
            List<SimulatedSrpPeer> online = online(network);
            Sent message = Sent.by(network, network.pickRandom(online.isEmpty() ? network.subscribers() : online));
            network.run(AFTER_CHURN_S);
            for (SimulatedSrpPeer subscriber : online(network)) {
                if (subscriber != message.by()) {
                    there++;
                    have += subscriber.has(message.id(), network.nowNs()) ? 1 : 0;
                }
            }
        }
        return have / (double) there;
    }

    private static List<SimulatedSrpPeer> online(SimulatedSrpNetwork network) {
        return network.subscribers().stream()
                .filter(subscriber -> network.nowNs() - subscriber.bornNs >= ONLINE_S * SECOND)
                .toList();
    }

    private static void replaceFromNowOn(SimulatedSrpNetwork network, double perSecond) {
        network.simulator.at(network.nowNs() + network.gapNs(perSecond), () -> {
            SimulatedSrpPeer gone = network.residents.remove(network.random.nextInt(network.residents.size()));
            gone.vanish();
            network.add(Objects.requireNonNull(gone.group));
            replaceFromNowOn(network, perSecond);
        });
    }
}
