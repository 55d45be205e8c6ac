package dev.starling.testbed.demo;

import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.tree.rstp.RstpConfig;
import dev.starling.overlay.tree.rstp.RstpEvent;
import dev.starling.overlay.tree.rstp.RstpMachine;
import dev.starling.overlay.tree.rstp.RstpMessage;
import dev.starling.overlay.tree.stp.SpanningTreeConfig;
import dev.starling.overlay.tree.stp.SpanningTreeEvent;
import dev.starling.overlay.tree.stp.SpanningTreeMachine;
import dev.starling.overlay.tree.stp.SpanningTreeMessage;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/** The peers of the {@link SmallMesh} as bridges, with one view of their state for both STP and RSTP. */
final class Bridges {
    /** The state of a peer's link to its parent. */
    enum Uplink {
        /** The peer considers itself the root. */
        NONE,
        /** At least one end does not forward yet. */
        WAITING,
        FORWARDING,
        /** The parent has crashed, and the peer has not noticed it. */
        BROKEN
    }

    /** A running peer's position in the tree. A root is its own parent. */
    record Position(int peer, int root, int parent, Uplink uplink) {}

    private final int[] roots = IntStream.range(0, SmallMesh.PEERS).toArray();
    private final int[] parents = roots.clone();
    private final HopNetwork<?, Publish, ?> network;
    private final BiPredicate<Integer, Integer> forwards;

    /** Starts bridges with the default timers of RSTP if {@code rapid} is set, and otherwise of STP. */
    Bridges(long seed, boolean rapid) {
        IntStream peers = IntStream.range(0, SmallMesh.PEERS);
        if (rapid) {
            List<RstpMachine> machines = peers.mapToObj(
                            peer -> new RstpMachine(RstpConfig.DEFAULT, peer, SmallMesh.neighbours(peer)))
                    .toList();
            network = new HopNetwork<>(seed, machines, this::observe);
            forwards = (peer, other) -> machines.get(peer).forwards(other);
        } else {
            List<SpanningTreeMachine> machines = peers.mapToObj(peer ->
                            new SpanningTreeMachine(SpanningTreeConfig.DEFAULT, peer, SmallMesh.neighbours(peer)))
                    .toList();
            network = new HopNetwork<>(seed, machines, this::observe);
            forwards = (peer, other) -> machines.get(peer).forwards(other);
        }
    }

    private void observe(Object event, int peer) {
        if (event instanceof SpanningTreeEvent.Changed changed) {
            roots[peer] = changed.root();
            parents[peer] = changed.parent();
        } else if (event instanceof RstpEvent.Changed changed) {
            roots[peer] = changed.root();
            parents[peer] = changed.parent() < 0 ? peer : changed.parent();
        }
    }

    /** Returns whether a message is a copy of a broadcast, and not one that maintains the tree. */
    static boolean isCopy(HopNetwork.Arrival<?, ?> arrival) {
        return arrival.message() instanceof SpanningTreeMessage.Frame || arrival.message() instanceof RstpMessage.Frame;
    }

    /** Returns whether the receiver has delivered a copy to its application. */
    static boolean isDelivered(HopNetwork.Arrival<?, ?> copy) {
        return copy.events().stream()
                .anyMatch(event -> event instanceof SpanningTreeEvent.Arrived || event instanceof RstpEvent.Arrived);
    }

    HopNetwork<?, Publish, ?> network() {
        return network;
    }

    List<Position> positions() {
        return IntStream.range(0, SmallMesh.PEERS)
                .filter(peer -> !network.hasCrashed(peer))
                .mapToObj(peer -> new Position(peer, roots[peer], parents[peer], uplink(peer, parents[peer])))
                .toList();
    }

    private Uplink uplink(int peer, int parent) {
        if (parent == peer) {
            return Uplink.NONE;
        }
        if (network.hasCrashed(parent)) {
            return Uplink.BROKEN;
        }
        return forwards.test(peer, parent) && forwards.test(parent, peer) ? Uplink.FORWARDING : Uplink.WAITING;
    }
}
