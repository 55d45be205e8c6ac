package dev.starling.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.srp.peers.AddressBook.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Looks beyond the neighbours (docs/protocol/srp.md §21). All other connections come from those that there are, so a peer whose neighbours are gone, are cut
 * off with it, or are all one attacker's, would stay so. After a minute, and then usually once a minute, an address of the {@link AddressBook} is asked whether it is there, and one whose
 * cache is not ours becomes a neighbour. A peer that has few neighbours and no seed connects to whoever the book has.
 */
public final class Scouts {
    private static final long SECOND = 1_000_000_000L;
    private static final long LOOK_NS = 60 * SECOND;
    private static final long STRANDED_NS = 2 * SECOND;

    /** Neighbours that are found so within {@link #FOUND_NS}. While packets come, caches differ all the time, and one will do. */
    private static final int FOUND_MAX = 4;

    private static final int FOUND_WHILE_BUSY_MAX = 1;
    private static final long FOUND_NS = 600 * SECOND;

    private record Found(Endpoint at, long atNs) {}

    /** What scouts need of their peer. */
    public interface Surroundings {
        long now();

        RandomGenerator random();

        /** Whether there are few neighbours, and no seed that would bring more. */
        boolean isStranded();

        /** Whether no new packet has come for a while. */
        boolean isQuiet();

        /** Asks whether somebody is there, without connecting. */
        void look(Endpoint at);

        /** @param needy whether to ask for a place as one does who has few neighbours */
        void connect(Endpoint at, boolean needy);
    }

    private final AddressBook book;
    private final PeerTable peers;
    private final Surroundings around;
    private final long periodNs;
    /** Those that were connected to for what they hold. */
    private final List<Found> found = new ArrayList<>(0);

    private long lookNs = Long.MIN_VALUE;
    private long strandedNs;

    /** @param tickNs who has made it longer, for less idle traffic, gets fewer looks too */
    public Scouts(AddressBook book, PeerTable peers, Surroundings around, long tickNs) {
        periodNs = Math.max(LOOK_NS, 2 * tickNs);
        this.book = book;
        this.peers = peers;
        this.around = around;
    }

    /** To be called about once a second. */
    public void tick() {
        long now = around.now();
        if (lookNs == Long.MIN_VALUE) {
            // Named and remembered peers have their chance first.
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

    /** One that was looked for has answered. */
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
            // Full caches differ for good: the places that others keep for the needy are asked for a few times only.
            around.connect(at, quiet && found.size() < FOUND_MAX);
            found.add(new Found(at, around.now()));
        }
    }
}
