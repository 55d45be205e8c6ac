package dev.starling.internal.simulator;

import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.SimulatedWorld;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** The internal view of a {@link SimulatedWorld}, which leads to the engine behind it. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public final class SimulatorAccess implements InternalWorld {
    private final Simulator simulator;
    private final Function<Peer, SimNode<?, ?>> nodes;
    private final Supplier<LinkDriver> linkDrivers;

    public SimulatorAccess(Simulator simulator, Function<Peer, SimNode<?, ?>> nodes, Supplier<LinkDriver> linkDrivers) {
        this.simulator = simulator;
        this.nodes = nodes;
        this.linkDrivers = linkDrivers;
    }

    /** Returns a world's simulator, which offers fault injection rules, per-site links, NAT reboots, loss counters and the trace. */
    public static Simulator simulator(SimulatedWorld world) {
        return viewOf(world).simulator;
    }

    /**
     * Returns the node that represents a peer in the methods of {@link Simulator}.
     *
     * @throws PeerException with {@code UNKNOWN_PEER} if the peer is not open in the world
     */
    public static SimNode<?, ?> node(SimulatedWorld world, Peer peer) {
        return viewOf(world).nodes.apply(peer);
    }

    private static SimulatorAccess viewOf(SimulatedWorld world) {
        return (SimulatorAccess) InternalWorld.of(world);
    }

    /** Returns a driver for raw byte streams on the calling program's host, or else on a new public host. */
    @Override
    public LinkDriver newLinkDriver() {
        return linkDrivers.get();
    }

    @Override
    public Map<String, String> environment() {
        return Map.of();
    }
}
