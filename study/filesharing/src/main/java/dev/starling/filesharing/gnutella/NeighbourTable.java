package dev.starling.filesharing.gnutella;

import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.overlay.epidemic.Neighbours;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The neighbours of a servent, with extra state for those whose role is known from a 0.6 handshake. For a 0.4 servent,
 * the table costs only one array.
 */
final class NeighbourTable {
    /** The state of a neighbour in protocol 0.6. */
    static final class NeighbourState {
        final Role role;
        final PongCache pongs;
        final RouteTable.Assembler table;
        /** The earliest time at which the neighbour's next Ping is answered. */
        long answersFromNs = Long.MIN_VALUE;
        /** The index of the neighbour whose cached Pongs begin the next response, or -1 before the first. */
        int nextPongSource = -1;

        NeighbourState(Role role, GnutellaConfig config) {
            this.role = role;
            pongs = new PongCache(config.pongs().kept());
            // A leaf sizes its table by how much it shares, regardless of the local table size.
            table = new RouteTable.Assembler(GnutellaConfig.RouteTables.SLOTS_MAX);
        }
    }

    private final GnutellaConfig config;
    private final Neighbours all;
    private @Nullable TreeMap<Integer, NeighbourState> states;

    /**
     * Creates the table.
     *
     * @param neighbours the initial neighbours; the array is not copied
     */
    NeighbourTable(GnutellaConfig config, int... neighbours) {
        this.config = config;
        all = new Neighbours(config.neighboursMax(), neighbours);
    }

    int size() {
        return all.size();
    }

    int at(int index) {
        return all.at(index);
    }

    boolean contains(int peer) {
        return all.contains(peer);
    }

    boolean add(int peer) {
        return all.add(peer);
    }

    boolean addWithRole(int peer, Role role) {
        if (!all.add(peer)) {
            return false;
        }
        if (states == null) {
            states = new TreeMap<>();
        }
        states.put(peer, new NeighbourState(role, config));
        return true;
    }

    void remove(int peer) {
        all.remove(peer);
        if (states != null) {
            states.remove(peer);
        }
    }

    /** Returns the state of a neighbour, or null if its role is unknown. */
    @Nullable
    NeighbourState state(int peer) {
        return states == null ? null : states.get(peer);
    }

    boolean isLeaf(int peer) {
        NeighbourState neighbour = state(peer);
        return neighbour != null && neighbour.role == Role.LEAF;
    }
}
