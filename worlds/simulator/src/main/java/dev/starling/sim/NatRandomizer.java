package dev.starling.sim;

import dev.starling.internal.simulator.NatConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Randomises the details in which real NATs of one type differ: flow timeouts, and whether a carrier NAT supports
 * hairpinning or expires mappings after a fixed time. The fractions are modelling choices, because measurements give
 * only their range.
 */
final class NatRandomizer {
    private static final double CARRIER_HAIRPINS = 1.0 / 3;
    private static final double CARRIER_ABSOLUTE = 0.05;
    private static final Duration ABSOLUTE = Duration.ofSeconds(60);
    private static final Duration UNREPLIED_MOST = Duration.ofSeconds(30);

    private NatRandomizer() {}

    /**
     * Returns the NATs of a type with randomised details. The outer of two NATs, and any NAT with port blocks, counts
     * as a carrier NAT.
     */
    static List<NatConfig> vary(NatKind kind, RandomGenerator random) {
        List<NatConfig> plain = NatConfig.of(kind);
        List<NatConfig> varied = new ArrayList<>();
        for (int i = 0; i < plain.size(); i++) {
            NatConfig nat = plain.get(i);
            boolean isCarrier = (plain.size() > 1 && i == plain.size() - 1)
                    || nat.allocation() instanceof NatConfig.Allocation.Block;
            varied.add(vary(nat, isCarrier, random));
        }
        return varied;
    }

    private static NatConfig vary(NatConfig nat, boolean isCarrier, RandomGenerator random) {
        Duration replied = replied(random.nextDouble());
        Duration unreplied = replied.compareTo(UNREPLIED_MOST) < 0 ? replied : UNREPLIED_MOST;
        boolean absolute = random.nextDouble() < CARRIER_ABSOLUTE;
        boolean hairpin = random.nextDouble() < CARRIER_HAIRPINS;
        NatConfig varied = nat.timeouts(unreplied, replied, isCarrier && absolute ? ABSOLUTE : Duration.ZERO);
        return isCarrier && hairpin ? varied.hairpin(NatConfig.Hairpin.EXTERNAL) : varied;
    }

    /** Returns a timeout of 30 s, 1 min, 2 min or 5 min for 30, 20, 40 and 10 % of NATs. */
    private static Duration replied(double draw) {
        if (draw < 0.3) {
            return Duration.ofSeconds(30);
        }
        if (draw < 0.5) {
            return Duration.ofMinutes(1);
        }
        return draw < 0.9 ? Duration.ofMinutes(2) : Duration.ofMinutes(5);
    }
}
