package dev.starling.internal.srp.peers;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.srp.peers.AddressBook.Address;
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
public final class AddressProber {
    private static final long PROBE_INTERVAL_NS = 60 * SECOND;
    private static final long ISOLATED_INTERVAL_NS = 2 * SECOND;

    /**
     * The maximum number of neighbours gained this way within {@link #QUOTA_PERIOD_NS}. While packets are flowing, caches
     * always differ, so the next constant allows only one.
     */
    private static final int FOUND_MAX = 4;

    private static final int FOUND_WHILE_BUSY_MAX = 1;

    /** The period in which the neighbours gained by probes are counted. */
    private static final long QUOTA_PERIOD_NS = 600 * SECOND;

    private record Found(Endpoint at, long atNs) {}

    /** The services that the prober needs from its peer. */
    public interface Environment {
        long now();

        RandomGenerator random();

        /** Returns whether there are few neighbours and no connected bootstrap peer that would introduce more. */
        boolean isIsolated();

        /** Returns whether no new packet has arrived for a while. */
        boolean isQuiet();

        /** Sends a reachability probe without connecting. */
        void probe(Endpoint at);

        /**
         * Requests a connection.
         *
         * @param needy whether to state that this peer has few connections, which raises the remote peer's limit
         */
        void connect(Endpoint at, boolean needy);
    }

    private final AddressBook book;
    private final PeerTable peers;
    private final Environment environment;
    private final long periodNs;
    /** The peers that were connected because their caches differ. */
    private final List<Found> found = new ArrayList<>(0);

    private long nextProbeNs = Long.MIN_VALUE;
    private long nextIsolatedProbeNs;

    /**
     * Creates a prober.
     *
     * @param tickNs the tick length; a longer tick, chosen to reduce idle traffic, also makes probes rarer
     */
    public AddressProber(AddressBook book, PeerTable peers, Environment environment, long tickNs) {
        periodNs = Math.max(PROBE_INTERVAL_NS, 2 * tickNs);
        this.book = book;
        this.peers = peers;
        this.environment = environment;
    }

    /** Sends a probe if one is due. It should be called about once per second. */
    public void tick() {
        long now = environment.now();
        if (nextProbeNs == Long.MIN_VALUE) {
            // Give the configured and remembered peers time to respond first.
            nextIsolatedProbeNs = now + ISOLATED_INTERVAL_NS;
            nextProbeNs = now + PROBE_INTERVAL_NS;
        }
        boolean isolated = now >= nextIsolatedProbeNs && environment.isIsolated();
        if (!isolated && now < nextProbeNs) {
            return;
        }
        nextIsolatedProbeNs = now + ISOLATED_INTERVAL_NS;
        nextProbeNs = now + periodNs;
        Address address =
                book.draw(environment.random(), each -> !isConnected(each.at()), peers.anyDirect(any -> true), now);
        if (address != null) {
            environment.probe(address.at());
        }
    }

    private boolean isConnected(Endpoint at) {
        KnownPeer peer = peers.at(at);
        return peer != null && peer.direct();
    }

    /** Handles the response to a probe, and connects if that is useful. */
    public void answered(Bytes id, Endpoint at, boolean sameCache) {
        book.markTried(new Address(id, at));
        found.removeIf(each -> !isConnected(each.at()));
        if (isConnected(at)) {
            return;
        }
        long recent = found.stream()
                .filter(each -> environment.now() - each.atNs() < QUOTA_PERIOD_NS)
                .count();
        boolean quiet = environment.isQuiet();
        if (environment.isIsolated()) {
            environment.connect(at, /* needy= */ true);
        } else if (!sameCache && recent < (quiet ? FOUND_MAX : FOUND_WHILE_BUSY_MAX)) {
            // Full caches differ permanently, so claim the slots reserved for poorly connected peers only a few times.
            environment.connect(at, quiet && found.size() < FOUND_MAX);
            found.add(new Found(at, environment.now()));
        }
    }
}
