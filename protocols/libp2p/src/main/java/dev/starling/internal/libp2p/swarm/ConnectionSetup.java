package dev.starling.internal.libp2p.swarm;

import dev.starling.config.YamuxConfig;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.libp2p.security.Secured;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The parameters of one connection.
 *
 * @param dialer whether this side dialed, in which case it proposes protocols and initiates the handshake
 * @param security the security protocols, in order of preference
 * @param supported selects the protocols for which the remote peer may open streams
 * @param yamux the configuration of the multiplexer
 * @param upgradeNs the timeout from {@code Begin} until streams can be opened, in nanoseconds
 */
public record ConnectionSetup(
        boolean dialer, List<Security> security, Predicate<String> supported, YamuxConfig yamux, long upgradeNs) {
    /** The multiplexer's protocol id. */
    public static final String YAMUX = "/yamux/1.0.0";

    /** The default upgrade timeout of ten seconds, as in go-libp2p and js-libp2p. */
    public static final long UPGRADE_NS = 10_000_000_000L;

    /**
     * A security protocol.
     *
     * @param id its protocol id, such as {@code /noise}
     * @param handshake creates its machine for one connection
     */
    public record Security(String id, Supplier<Machine<LayerInput, LayerOutput<Secured>>> handshake) {}

    public ConnectionSetup {
        security = List.copyOf(security);
        if (security.isEmpty() || upgradeNs <= 0) {
            throw new IllegalArgumentException(
                    "a connection needs at least one security protocol and a positive upgrade timeout, not "
                            + security.size() + " and " + upgradeNs + " ns");
        }
    }
}
