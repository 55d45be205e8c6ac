package dev.starling.lab.nat;

import dev.starling.lab.experiment.Syntax;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The router in front of a simulated host. The types match those of the kernel NAT tests.
 *
 * @param webOnly whether it allows outbound TCP only to ports 80 and 443
 */
public record NatRouter(NatKind nat, boolean webOnly) {
    /** A router that blocks UDP and allows TCP only to ports 80 and 443. */
    public static final NatRouter TCP443 = new NatRouter(NatKind.BLOCKED, true);

    /** All router types. */
    public static final List<NatRouter> ALL = Stream.concat(
                    Arrays.stream(NatKind.values()).map(NatRouter::of), Stream.of(TCP443))
            .toList();

    private static final String WEB_ONLY = "tcp443";
    private static final int HTTP = 80;
    private static final int HTTPS = 443;

    static final Syntax<NatRouter> SYNTAX = Syntax.of(
            "NAT",
            "one of the NAT types " + words(", "),
            text -> parse(text.toLowerCase(Locale.ROOT)).orElseThrow(() -> new IllegalArgumentException(text)));

    public NatRouter {
        if (webOnly && nat != NatKind.BLOCKED) {
            throw new IllegalArgumentException(
                    "a web-only router must block UDP, so its NAT type cannot be " + nat.label());
        }
    }

    /** Returns a router that allows all outbound ports. */
    public static NatRouter of(NatKind nat) {
        return new NatRouter(nat, false);
    }

    /** Parses a {@link #word}, or another name that {@link NatKind#parse} accepts. */
    public static Optional<NatRouter> parse(String name) {
        return name.equals(WEB_ONLY) ? Optional.of(TCP443) : NatKind.parse(name).map(NatRouter::of);
    }

    /** Lists the names of all router types. */
    static String words(String separator) {
        return ALL.stream().map(NatRouter::word).collect(Collectors.joining(separator));
    }
    /** Returns the name used in options and tables. */
    public String word() {
        return webOnly ? WEB_ONLY : nat.label();
    }

    /** Returns the port on which a relay must listen to serve a host behind this router. */
    int relayPort(int usual) {
        return webOnly ? HTTPS : usual;
    }

    /** Places this router in front of the next peer that the world opens. */
    void next(SimulatedWorld world) {
        world.nextNat(nat);
        if (webOnly) {
            world.nextAllowedTcpPorts(Set.of(HTTP, HTTPS));
        }
    }
}
