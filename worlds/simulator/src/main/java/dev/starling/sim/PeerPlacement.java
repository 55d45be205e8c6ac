package dev.starling.sim;

import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.simulator.NatConfig;
import dev.starling.internal.simulator.SimDatagramDriver;
import dev.starling.internal.simulator.SimHost;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.simulator.handler.HandlerScheduler;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Chooses the host of each new peer or driver: its NAT, and the peers that share its network. */
final class PeerPlacement {
    final World world;
    private final Simulator simulator;
    private final RandomGenerator kinds;
    private final HandlerScheduler handlers;
    private final Map<SimProcess, SimHost> programs = new LinkedHashMap<>();
    private final List<SimulatedHost> handles = new ArrayList<>();
    private int perHome = 1;
    private @Nullable SimHost home;
    private int atHome;
    private int number;

    // The settings for all peers.
    private IntFunction<NatKind> natOfPeer = peer -> NatKind.OPEN;
    private boolean allPublic = true;
    boolean variety;

    @Nullable
    PortMappingSupport portMappingSupport;

    // The settings for the next peer only.
    @Nullable
    NatKind next;

    @Nullable
    Set<Integer> nextTcpOut;

    @Nullable
    SimHost beside;

    PeerPlacement(World world, Simulator simulator, HandlerScheduler handlers) {
        this.world = world;
        this.handlers = handlers;
        this.simulator = simulator;
        kinds = simulator.random("nat kinds", 0);
    }

    static NatProfile profileNamed(String name) {
        return NatProfile.named(name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown NAT profile \"" + name + "\"; use one of: none, wild-2026, srp-30, mobile, paranoid"));
    }

    void drawNatsFrom(NatProfile profile) {
        natOfPeer = peer -> profile.draw(kinds);
        allPublic = profile.shares().stream().allMatch(share -> share.kind() == NatKind.OPEN || share.weight() == 0);
    }

    void chooseNatsWith(IntFunction<NatKind> kindOfPeer) {
        natOfPeer = kindOfPeer;
        allPublic = false;
    }

    boolean assignsNats() {
        return !allPublic;
    }

    void peersPerHome(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("the number of peers per home must be at least 1, not " + count);
        }
        perHome = count;
        home = null;
    }

    SimulatedHost handle(SimHost host, String name) {
        if (host.handle == null) {
            host.handle = new SimulatedHost(simulator, handlers, this, host, name);
            handles.add(host.handle);
            simulator.time().context().nameHost(host.clock, name);
        }
        return host.handle;
    }

    void resumeAll() {
        handles.forEach(SimulatedHost::resume);
    }

    /** Places everything that a process opens on one host. */
    void runsOn(SimProcess program, SimHost host) {
        programs.put(program, host);
    }

    /** Returns the host of the calling program, or null if the caller is not one. */
    private @Nullable SimHost callersHost() {
        SimProcess caller = simulator.time().context().process();
        SimHost host = programs.get(caller);
        if (caller != null && host != null && caller.crashed()) {
            throw new PeerException(PeerException.Code.CLOSED, "the host " + host + " has crashed");
        }
        return host;
    }

    /** Returns a driver on the calling program's host, or else on a new public host. */
    SimDatagramDriver newDriver() {
        SimHost own = callersHost();
        SimDatagramDriver driver = new SimDatagramDriver(
                simulator, own == null ? simulator.topology().newHost(List.of()) : own);
        if (own != null && own.process != null) {
            own.process.onCrash(driver::kill);
        }
        return driver;
    }

    SimHost place(PeerSettings options) {
        SimHost own = callersHost();
        return own == null ? placeOnNewHost(options) : own;
    }

    SimHost placeOnNewHost(PeerSettings options) {
        SimHost host = hostFor(options);
        if (nextTcpOut != null) {
            host.site.tcpOut = nextTcpOut;
            nextTcpOut = null;
        }
        return host;
    }

    private SimHost hostFor(PeerSettings set) {
        NatKind given = next;
        SimHost neighbour = beside;
        next = null;
        beside = null;
        if (neighbour != null) {
            number += set.isSrpBootstrapNode() ? 0 : 1;
            return simulator.topology().sibling(neighbour);
        }
        boolean placed = given != null || set.isSrpBootstrapNode();
        SimHost office = home;
        if (!placed && office != null && atHome < perHome) {
            atHome++;
            number++;
            return simulator.topology().sibling(office);
        }
        SimHost host = newHost(set, given);
        if (!placed && perHome > 1) {
            home = host;
            atHome = 1;
        }
        return host;
    }

    private SimHost newHost(PeerSettings set, @Nullable NatKind given) {
        // Bootstrap nodes are publicly reachable by definition.
        NatKind kind = given != null ? given : set.isSrpBootstrapNode() ? NatKind.OPEN : natOfPeer.apply(number);
        number += set.isSrpBootstrapNode() ? 0 : 1;
        List<NatConfig> homes = new ArrayList<>(variety ? NatRandomizer.vary(kind, kinds) : NatConfig.of(kind));
        if (portMappingSupport != null && !homes.isEmpty()) {
            homes.set(0, homes.getFirst().portMapping(portMappingSupport));
        }
        return simulator.topology().newHost(homes);
    }
}
