package dev.starling.sim;

import dev.starling.identity.Identity;
import dev.starling.internal.core.util.Callbacks;
import dev.starling.internal.groups.Groups;
import dev.starling.internal.host.flow.DefaultResourceLimits;
import dev.starling.internal.host.flow.DefaultSwarmConfig;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.peer.PeerHost;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.simulator.SimHost;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.simulator.handler.HandlerScheduler;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.World;
import dev.starling.reach.Connectivity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** Opens the peers of a world on their hosts, and tracks them until they close or crash. */
final class OpenPeers {
    /** An open peer's driver, and what a restart needs. */
    record OpenPeer(SimulatedPeerDriver driver, Identity identity, Consumer<PeerOptions> options) {
        StoppedPeer absent() {
            return new StoppedPeer(identity, options, driver.simHost);
        }
    }

    /** Returns the executor of a new world's close. Starling's own tests replace it by reflection, to check each world for leaks. */
    static volatile Function<World, Consumer<Runnable>> closerOfWorld = world -> Runnable::run;

    private final Consumer<Runnable> closer;
    private final Simulator simulator;
    private final HandlerScheduler handlers;
    private final Map<Peer, OpenPeer> peers = new LinkedHashMap<>();
    private final List<Consumer<Peer>> peerListeners = new ArrayList<>();

    OpenPeers(World world, Simulator simulator, HandlerScheduler handlers) {
        closer = closerOfWorld.apply(world);
        this.simulator = simulator;
        this.handlers = handlers;
    }

    Peer open(Identity identity, PeerSettings set, Consumer<PeerOptions> options, SimHost place) {
        Connectivity.install(set);
        Peer[] opened = new Peer[1];
        SimulatedPeerDriver driver = new SimulatedPeerDriver(simulator, place, handlers, () -> peers.remove(opened[0]));
        if (simulator.hasQuic()) {
            driver.enableQuic(identity, set);
        }
        PeerHost host = new PeerHost(identity, set, driver, Groups::eager);
        opened[0] = host.peer();
        driver.attach(host);
        host.open();
        // Create the peer's node now, even if it has no sockets yet.
        driver.node();
        peers.put(host.peer(), new OpenPeer(driver, identity, options));
        Callbacks.forEach(List.copyOf(peerListeners), listener -> listener.accept(host.peer()));
        return host.peer();
    }

    /** Returns a peer's options. Its default limits do not depend on this JVM's heap, so that a seed has one outcome everywhere. */
    static PeerSettings configure(Consumer<PeerOptions> options) {
        PeerSettings set = new PeerSettings();
        set.swarm(ofThisHeap -> DefaultSwarmConfig.of(HeapBudgets.SIMULATED_HEAP_BYTES));
        set.resources(
                ofThisHeap -> DefaultResourceLimits.of(set.swarm(), set.yamux(), HeapBudgets.SIMULATED_HEAP_BYTES));
        options.accept(set);
        return set;
    }

    Peer reopen(StoppedPeer absent, Consumer<PeerOptions> options) {
        PeerSettings set = configure(options);
        return open(absent.identity(), set, options, absent.host());
    }

    OpenPeer get(Peer peer) {
        OpenPeer openPeer = peers.get(peer);
        if (openPeer == null) {
            throw new PeerException(
                    PeerException.Code.UNKNOWN_PEER,
                    "not an open peer of this world: " + peer
                            + "; pass a peer that this world has opened and that is not closed");
        }
        return openPeer;
    }

    boolean contains(Peer peer) {
        return peers.containsKey(peer);
    }

    List<Peer> all() {
        return List.copyOf(peers.keySet());
    }

    void addListener(Consumer<Peer> listener) {
        peerListeners.add(listener);
        all().forEach(listener);
    }

    /** Separates the groups from each other, and from all other peers. */
    void partition(List<List<Peer>> groups) {
        peers.values().forEach(open -> simulator.partitionGroup(open.driver().node(), 0));
        int group = 1;
        for (List<Peer> members : groups) {
            for (Peer peer : members) {
                simulator.partitionGroup(get(peer).driver().node(), group);
            }
            group++;
        }
        simulator.partitioned(true);
    }

    /** Closes all peers after one shared wait for their undelivered data, and then unwinds the handlers. */
    void closeAll() {
        closer.accept(() -> Linger.thenClose(InternalPeer.ofAll(all()), () -> {
            all().forEach(Peer::close);
            handlers.close();
        }));
    }
}
