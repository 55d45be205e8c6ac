package dev.starling.internal.simulator;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.sim.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Applies the active fault injection rules to each packet and combines their verdicts. */
public final class FaultInjector {
    /**
     * The combined verdict of all rules.
     *
     * @param data the payload, which is a modified copy if a rule has corrupted it
     */
    record Outcome(boolean dropped, boolean reset, long delayNs, int copies, byte[] data) {}

    /** A rule that TCP does not meet. {@link Rule.Packet} does not tell QUIC from TCP. */
    public record UdpOnly(Rule rule) implements Rule {
        @Override
        public Verdict judge(Packet datagram) {
            return rule.judge(datagram);
        }
    }

    /** A token bucket with a drop-tail queue for each pair of sites and direction. See {@link Rule#throttle}. */
    public static final class Throttle implements Rule {
        private record Direction(int fromSite, int toSite) {}

        private final long bytesPerSecond;
        private final long burstNs;
        private final long queueNs;
        /** The time at which each bucket will be full again. */
        private final Map<Direction, Long> fullNs = new HashMap<>();

        public Throttle(long bytesPerSecond, int burstBytes, Duration queue) {
            if (bytesPerSecond <= 0 || burstBytes < 0 || queue.isNegative()) {
                throw new IllegalArgumentException(
                        "a throttle needs a positive rate, and a burst and a queue that are not negative, but has "
                                + bytesPerSecond + " bytes per second, " + burstBytes + " bytes and " + queue);
            }
            this.bytesPerSecond = bytesPerSecond;
            burstNs = burstBytes * SECOND / bytesPerSecond;
            queueNs = queue.toNanos();
        }

        @Override
        public Verdict judge(Packet packet) {
            Direction direction = new Direction(packet.fromSite(), packet.toSite());
            long debtNs = Math.max(0, fullNs.getOrDefault(direction, 0L) - packet.nowNs());
            if (debtNs - burstNs > queueNs) {
                return Verdict.DROP;
            }
            debtNs += packet.data().length * SECOND / bytesPerSecond;
            fullNs.put(direction, packet.nowNs() + debtNs);
            return debtNs <= burstNs || queueNs == 0
                    ? Verdict.PASS
                    : new Verdict.Delay(Duration.ofNanos(debtNs - burstNs));
        }
    }

    private final List<Rule> rules = new ArrayList<>();
    private final SplittableRandom random;

    FaultInjector(SplittableRandom random) {
        this.random = random;
    }

    void add(Rule rule) {
        rules.add(rule);
    }

    void remove(Rule rule) {
        rules.remove(rule);
    }

    boolean isEmpty() {
        return rules.isEmpty();
    }

    /** Returns the random stream for rules. */
    RandomGenerator random() {
        return random;
    }

    Outcome apply(Rule.Packet what, boolean udp) {
        byte[] data = what.data();
        long delayNs = 0;
        int copies = 1;
        for (int i = 0; i < rules.size(); i++) {
            Rule rule = rules.get(i);
            switch (udp || !(rule instanceof UdpOnly) ? rule.judge(withData(what, data)) : Rule.Verdict.PASS) {
                case Rule.Verdict.Pass() -> {}
                case Rule.Verdict.Drop() -> {
                    return new Outcome(true, false, 0, 0, data);
                }
                case Rule.Verdict.Reset() -> {
                    return new Outcome(false, true, 0, 0, data);
                }
                case Rule.Verdict.Delay(Duration by) -> delayNs += by.toNanos();
                case Rule.Verdict.Duplicate() -> copies++;
                case Rule.Verdict.Corrupt() -> data = corrupt(data);
            }
        }
        return new Outcome(false, false, delayNs, copies, data);
    }

    private byte[] corrupt(byte[] data) {
        byte[] changed = data.clone();
        if (changed.length > 0) {
            changed[random.nextInt(changed.length)] ^= (byte) (1 + random.nextInt(255));
        }
        return changed;
    }

    private static Rule.Packet withData(Rule.Packet packet, byte[] data) {
        return new Rule.Packet(
                packet.nowNs(),
                packet.fromSite(),
                packet.toSite(),
                packet.from(),
                packet.to(),
                data,
                packet.stream(),
                packet.faults());
    }
}
