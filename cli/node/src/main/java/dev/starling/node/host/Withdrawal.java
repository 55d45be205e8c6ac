package dev.starling.node.host;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionGate;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.reach.Connectivity;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Makes a peer give way to another process with the same identity. Other peers must stop sending new streams to it, so it ends its relay
 * reservations and closes connections gracefully. Open streams continue. This class is thread-safe.
 */
public final class Withdrawal implements ConnectionGate {
    private volatile ConnectionGate rule = (remote, peer, outbound) -> true;

    /** Prepares a peer that may have to withdraw. */
    public void install(PeerOptions options) {
        ConnectionGate before = PeerSettings.of(options).gate();
        options.gate(
                (remote, peer, outbound) -> before.permits(remote, peer, outbound) && permits(remote, peer, outbound));
    }

    @Override
    public boolean permits(Multiaddr remote, Optional<PeerId> peer, boolean outbound) {
        return rule.permits(remote, peer, outbound);
    }

    /**
     * Withdraws a peer that only ran tunnels.
     *
     * @param keepListening whether it still accepts connections, because the user chose its addresses
     */
    public void fromAll(ProfileHost host, boolean keepListening) {
        rule = (remote, id, outbound) -> keepListening && !outbound;
        Connectivity.stopReservingRelays(host.peer());
        closeUnused(host);
    }

    /**
     * Closes the connections that carry no tunnel. The others must stay, because a resumable stream leaves a closing connection, and would
     * arrive at the new host. Call this until none is left.
     */
    public static void closeUnused(ProfileHost host) {
        Set<PeerId> inUse = host.peersInUse();
        close(host.peer(), id -> !inUse.contains(id));
    }

    /** Withdraws a peer that has other work, from those peers that look for the profile's services. */
    public void fromContacts(Peer peer, Predicate<PeerId> contacts, boolean keepListening) {
        rule = (remote, id, outbound) ->
                keepListening || outbound || id.filter(contacts).isEmpty();
        Connectivity.stopReservingRelays(peer);
        close(peer, contacts);
    }

    private static void close(Peer peer, Predicate<PeerId> from) {
        peer.connections().stream().filter(one -> from.test(one.remote())).forEach(Connection::close);
    }
}
