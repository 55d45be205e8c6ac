package dev.starling.testbed.nat;

import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What stands before a home, by the kinds that the kernel's lab has too.
 *
 * @param webOnly whether it lets TCP out to ports 80 and 443 alone
 */
public record Router(NatKind nat, boolean webOnly) {
    /** No UDP, and of TCP only the web's ports. */
    public static final Router TCP443 = new Router(NatKind.BLOCKED, true);

    /** Every kind. */
    public static final List<Router> ALL = Stream.concat(
                    Arrays.stream(NatKind.values()).map(Router::of), Stream.of(TCP443))
            .toList();

    private static final String WEB_ONLY = "tcp443";
    private static final int HTTP = 80;
    private static final int HTTPS = 443;

    public Router {
        if (webOnly && nat != NatKind.BLOCKED) {
            throw new IllegalArgumentException("who lets out the web alone lets out no UDP, unlike " + nat.word());
        }
    }

    /** One that lets every port out. */
    public static Router of(NatKind nat) {
        return new Router(nat, false);
    }

    /** By its {@link #word}, or another name that {@link NatKind#parse} takes. */
    public static Optional<Router> parse(String name) {
        return name.equals(WEB_ONLY) ? Optional.of(TCP443) : NatKind.parse(name).map(Router::of);
    }

    /** The name in options and tables. */
    public String word() {
        return webOnly ? WEB_ONLY : nat.word();
    }

    /** Where a relay listens that serves a home behind it. */
    int relayPort(int usual) {
        return webOnly ? HTTPS : usual;
    }

    /** Puts it before the next peer of a world. */
    void next(SimulatedWorld world) {
        world.nextNat(nat);
        if (webOnly) {
            world.nextLetsOutTcp(Set.of(HTTP, HTTPS));
        }
    }
}
