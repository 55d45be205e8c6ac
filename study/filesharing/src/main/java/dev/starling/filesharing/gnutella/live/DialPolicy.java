package dev.starling.filesharing.gnutella.live;

import dev.starling.core.Endpoint;
import java.util.Collection;
import java.util.List;
import java.util.random.RandomGenerator;

/** Decides which addresses a servent dials. Guarded by the servent's lock. */
interface DialPolicy {
    /** Records an address from a Pong or a handshake. */
    void add(Endpoint host, long nowNs);

    /** Returns the addresses to dial now. None of them is returned again before {@link #ended}. */
    List<Endpoint> due(Collection<Neighbour> neighbours, long nowNs, RandomGenerator random);

    /** Returns whether {@link #due} may return more addresses later, even if no connection ends. */
    boolean needsTimer();

    /** Records that a dial has completed its handshake. */
    void connected(Endpoint host);

    /** Records that a dial has failed, or that its connection has closed. */
    void ended(Endpoint host, long nowNs);

    /** Returns the addresses to suggest to a peer that is refused. */
    List<Endpoint> suggestions(Collection<Neighbour> neighbours);

    /** Returns whether the network has too many hosts to send every query to all of them. */
    default boolean isNetworkLarge() {
        return false;
    }
}
