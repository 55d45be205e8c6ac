package dev.starling.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.srp.peers.AddressBook.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Probes peers beyond the current neighbours (docs/protocol/srp.md §21). All other connections derive from existing
 * ones, so a peer could not otherwise recover if its neighbours are lost, partitioned with it, or controlled by one
 * attacker. After the first minute, an address from the {@link AddressBook} is probed, usually once per minute, and a
 * peer whose cache differs becomes a neighbour. A peer with few neighbours and no bootstrap peer connects to any
 * address that responds.
 */
public final class Scouts {
    private static final long SECOND = 1_000_000_000L;
    private static final long LOOK_NS = 60 * SECOND;
    private static final long STRANDED_NS = 2 * SECOND;

    /**
     * The maximum number of neighbours gained this way within {@link #FOUND_NS}. While packets are flowing, caches
     * always differ, so the next constant allows only one.
     */
    private static final int FOUND_MAX = 4;

    private static final int FOUND_WHILE_BUSY_MAX = 1;
    private static final long FOUND_NS = 600 * SECOND;

    private record Found(Endpoint at, long atNs) {}

    /** The services that the prober needs from its peer. */
    public interface Surroundings {
        long now();

        RandomGenerator random();

        /** Returns whether there are few neighbours and no connected bootstrap peer that would introduce more. */
        boolean isStranded();

        /** Returns whether no new packet has arrived for a while. */
        boolean isQuiet();

        /** Sends a reachability probe without connecting. */
        void look(Endpoint at);

        /**
         * Requests a connection.
         *
         * @param needy whether to state that this peer has few connections, which raises the remote peer's limit
         */
        void connect(Endpoint at, boolean needy);
    }

    private final AddressBook book;
    private final PeerTable peers;
    private final Surroundings around;
    private final long periodNs;
    /** The peers that were connected because their caches differ. */
    private final List<Found> found = new ArrayList<>(0);

    private long lookNs = Long.MIN_VALUE;
    private long strandedNs;

    /**
     * Creates a prober.
     *
     * @param tickNs the tick length; a longer tick, chosen to reduce idle traffic, also makes probes rarer
     */
    public Scouts(AddressBook book, PeerTable peers, Surroundings around, long tickNs) {
        periodNs = Math.max(LOOK_NS, 2 * tickNs);
        this.book = book;
        this.peers = peers;
        this.around = around;
    }

    /** Sends a probe if one is due. It should be called about once per second. */
    public void tick() {
        long now = around.now();
        if (lookNs == Long.MIN_VALUE) {
            // Give the configured and remembered peers time to respond first.
            strandedNs = now + STRANDED_NS;
            lookNs = now + LOOK_NS;
        }
        boolean stranded = now >= strandedNs && around.isStranded();
        if (!stranded && now < lookNs) {
            return;
        }
        strandedNs = now + STRANDED_NS;
        lookNs = now + periodNs;
        Address address =
                book.draw(around.random(), each -> !isConnected(each.at()), peers.anyDirect(any -> true), now);
        if (address != null) {
            around.look(address.at());
        }
    }

    private boolean isConnected(Endpoint at) {
        KnownPeer peer = peers.at(at);
        return peer != null && peer.direct();
    }

    /** Handles the response to a probe, and connects if that is useful. */
    public void answered(Bytes id, Endpoint at, boolean sameCache) {
        book.answered(new Address(id, at));
        found.removeIf(each -> !isConnected(each.at()));
        if (isConnected(at)) {
            return;
        }
        long lately = found.stream()
                .filter(each -> around.now() - each.atNs() < FOUND_NS)
                .count();
        boolean quiet = around.isQuiet();
        if (around.isStranded()) {
            around.connect(at, /* needy= */ true);
        } else if (!sameCache && lately < (quiet ? FOUND_MAX : FOUND_WHILE_BUSY_MAX)) {
            // Full caches differ permanently, so claim the slots reserved for poorly connected peers only a few times.
            around.connect(at, quiet && found.size() < FOUND_MAX);
            found.add(new Found(at, around.now()));
        }
    }
}
