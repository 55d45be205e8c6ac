package dev.starling.testbed.dht;

import dev.starling.core.Bytes;
import dev.starling.internal.host.observe.DhtObserver;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.libp2p.kad.KadInput;
import dev.starling.internal.libp2p.kad.KadMachine;
import dev.starling.internal.libp2p.kad.KadOutput;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Observes the DHT of one peer without affecting it, and traces one lookup at a time. */
public final class DhtProbe implements DhtObserver {
    private final World world;
    private volatile @Nullable KadMachine observed;
    private volatile @Nullable LookupTrace trace;

    private DhtProbe(World world) {
        this.world = world;
    }

    /** Starts to observe a peer. */
    public static DhtProbe on(World world, Peer peer) {
        DhtProbe probe = new DhtProbe(world);
        InternalPeer.of(peer).observers().observeDht(probe);
        return probe;
    }

    /** Traces the requests for a key from now on, instead of those of the previous lookup. */
    public LookupTrace trace(Bytes key) {
        LookupTrace started = new LookupTrace(key, world.elapsed().toNanos());
        trace = started;
        return started;
    }

    /** Returns the peers in the routing table. Call it on the host's event loop, or while a simulation stands still. */
    public List<KadPeer> routingTable() {
        KadMachine machine = observed;
        return machine == null ? List.of() : machine.known();
    }

    @Override
    public void input(KadMachine machine, KadInput input) {
        observed = machine;
        LookupTrace current = trace;
        if (current != null && input instanceof KadInput.Answered answered) {
            answered.answer().ifPresent(response -> current.responded(answered.ask(), response.closer(), nowNs()));
        }
    }

    @Override
    public void output(KadOutput output) {
        LookupTrace current = trace;
        if (current != null && output instanceof KadOutput.Ask request) {
            current.requested(request, this::routingTable, nowNs());
        }
    }

    private long nowNs() {
        return world.elapsed().toNanos();
    }
}
