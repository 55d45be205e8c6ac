package dev.starling.sim;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A distribution of NAT types over a population of peers, for {@link SimulatedWorld#nat(NatProfile)}. "Hard" NATs are
 * those for which {@link NatKind#isSymmetric()} is true. Instances are immutable and thread-safe.
 *
 * @param name the name of the profile
 * @param shares the NAT types with their relative weights, in any unit
 */
public record NatProfile(String name, List<Share> shares) {
    /** The relative weight of one NAT type. Instances are immutable and thread-safe. */
    public record Share(NatKind kind, double weight) {}

    /**
     * Creates a profile.
     *
     * @throws IllegalArgumentException if the sum of the weights is not positive
     */
    public NatProfile {
        shares = List.copyOf(shares);
        if (shares.stream().mapToDouble(Share::weight).sum() <= 0) {
            throw new IllegalArgumentException("the weights of the NAT profile " + name + " must have a positive sum");
        }
    }

    /** The profile {@code none}, in which every peer has a public address. */
    public static final NatProfile NONE = new NatProfile("none", List.of(new Share(NatKind.OPEN, 1)));

    private static final NatKind[] COLUMNS = {
        NatKind.OPEN,
        NatKind.FULL,
        NatKind.ARC,
        NatKind.PRC,
        NatKind.PRCR,
        NatKind.PRCH,
        NatKind.SYM,
        NatKind.SYMBLK,
        NatKind.SYMSEQ,
        NatKind.ADM,
        NatKind.PRC_PRC,
        NatKind.PRC_SYM,
        NatKind.BLOCKED
    };

    /**
     * The profile {@code wild-2026}, with 16 % hard NATs. It matches the hole punching success rate measured on the
     * internet in 2025.
     */
    public static final NatProfile WILD_2026 = of("wild-2026", 9, 8, 5, 38, 8, 6, 4, 6, 2, 1, 7, 3, 3);

    /** The profile {@code srp-30}, with 30 % hard NATs, as the claim about the Stream Relay Protocol assumes. */
    public static final NatProfile SRP_30 = of("srp-30", 9, 7, 5, 31, 6, 4, 10, 9, 4, 1, 5, 6, 3);

    /** The profile {@code mobile}, with 50 % hard NATs. */
    public static final NatProfile MOBILE = of("mobile", 2, 2, 2, 22, 8, 4, 14, 22, 6, 2, 6, 6, 4);

    /** The profile {@code paranoid}, with 68 % hard NATs. */
    public static final NatProfile PARANOID = of("paranoid", 2, 0, 0, 20, 0, 0, 40, 0, 0, 0, 0, 28, 10);

    private static NatProfile of(String name, double... weights) {
        java.util.ArrayList<Share> shares = new java.util.ArrayList<>();
        for (int i = 0; i < weights.length; i++) {
            shares.add(new Share(COLUMNS[i], weights[i]));
        }
        return new NatProfile(name, shares);
    }

    /**
     * Returns a profile with a given fraction of symmetric NATs. Of the other peers, half are port-restricted, a
     * quarter are address-restricted and a quarter are public.
     *
     * @param hardShare the fraction of symmetric NATs, from 0 to 1
     * @throws IllegalArgumentException if the fraction is out of range
     */
    public static NatProfile withSymmetricFraction(double hardShare) {
        if (!(hardShare >= 0 && hardShare <= 1)) {
            throw new IllegalArgumentException("a fraction must be between 0 and 1, not " + hardShare);
        }
        double easy = 1 - hardShare;
        return new NatProfile(
                "hard-" + hardShare,
                List.of(
                        new Share(NatKind.SYM, hardShare),
                        new Share(NatKind.PRC, easy / 2),
                        new Share(NatKind.ARC, easy / 4),
                        new Share(NatKind.OPEN, easy / 4)));
    }

    /**
     * Returns a profile in which a fraction of the peers has one NAT type and all others have public addresses.
     *
     * @throws IllegalArgumentException if {@code share} is not between 0 and 1
     */
    public static NatProfile withFraction(double share, NatKind kind) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("a fraction must be between 0 and 1, not " + share);
        }
        return new NatProfile(kind + "-" + share, List.of(new Share(kind, share), new Share(NatKind.OPEN, 1 - share)));
    }

    /** Returns the predefined profile with the given name, or empty if the name is unknown. */
    public static java.util.Optional<NatProfile> named(String name) {
        return List.of(NONE, WILD_2026, SRP_30, MOBILE, PARANOID).stream()
                .filter(profile -> profile.name.equals(name))
                .findFirst();
    }

    NatKind draw(RandomGenerator random) {
        double total = 0;
        for (Share share : shares) {
            total += share.weight();
        }
        double at = random.nextDouble() * total;
        for (Share share : shares) {
            at -= share.weight();
            if (at < 0) {
                return share.kind();
            }
        }
        return shares.getLast().kind();
    }
}
