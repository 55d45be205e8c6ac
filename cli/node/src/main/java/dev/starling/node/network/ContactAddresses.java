package dev.starling.node.network;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Connectivity;
import dev.starling.reach.PathKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Remembers where contacts can be dialed without a relay, and dials them there. This class is thread-safe. */
public final class ContactAddresses implements HostProtocol {
    private static final int ADDRESSES_MAX = 4;
    private static final Duration SEED_HEAD_START = Duration.ofSeconds(1);

    private final Peer peer;
    private final ProtocolHost host;
    private final Map<PeerId, List<Multiaddr>> newestFirst = new TreeMap<>();
    private Contacts contacts = Contacts.NONE;

    private ContactAddresses(Peer peer) {
        this.peer = peer;
        host = ProtocolHost.of(peer);
    }

    /** @param earlier the result of {@link #all} in an earlier run */
    public static ContactAddresses on(Peer peer, List<Multiaddr> earlier) {
        ContactAddresses book = new ContactAddresses(peer);
        earlier.reversed().forEach(address -> address.peerId().ifPresent(id -> book.add(id, address)));
        book.host.add(book);
        return book;
    }

    /** Sets the peers to remember, and forgets the others. */
    public synchronized void update(Contacts current) {
        contacts = current;
        newestFirst
                .keySet()
                .removeIf(id -> current.isComplete() && current.nameOf(id).isEmpty());
        host.connections()
                .forEach(connection -> connection
                        .identified()
                        .onValue(message -> host.eventLoop().execute(() -> identified(connection, message))));
    }

    /** Returns the addresses with their peer ids. */
    public synchronized List<Multiaddr> all() {
        return newestFirst.values().stream().flatMap(List::stream).toList();
    }

    private synchronized void add(PeerId id, Multiaddr address) {
        List<Multiaddr> known = new ArrayList<>(newestFirst.getOrDefault(id, List.of()));
        known.addFirst(address.withoutPeerId().orElse(address).withPeerId(id));
        newestFirst.put(id, known.stream().distinct().limit(ADDRESSES_MAX).toList());
    }

    /** A punched address is useless without the relay, and a contact must not make this host dial a third machine. */
    @Override
    public synchronized void identified(HostConnection connection, Connection.Identified identified) {
        PathKind path = Connectivity.pathKind(peer, connection);
        Optional<IpAddress> ip = connection.remoteAddress().endpoint().map(Endpoint::ip);
        if (connection.relayed()
                || ip.isEmpty()
                || contacts.nameOf(connection.remote()).isEmpty()) {
            return;
        }
        identified.message().listenAddresses().stream()
                .filter(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT)
                        && address.endpoint().map(Endpoint::ip).equals(ip))
                .forEach(address -> add(connection.remote(), address));
        if (connection.outbound() && (path == PathKind.DIALED || path == PathKind.MAPPED)) {
            add(connection.remote(), connection.remoteAddress());
        }
    }

    @Override
    public void search(PeerSearch search) {
        List<Multiaddr> known = addressesOf(search.peer());
        if (known.isEmpty()) {
            return;
        }
        if (host.connections().stream().anyMatch(one -> host.isBootstrapPeer(one.remote()))) {
            // An outdated address must not delay the seed's response, which may be that the contact is offline.
            host.eventLoop()
                    .timer(() -> host.connect(search.peer(), known, BackgroundDial.TIMEOUT, new BackgroundDial(host)))
                    .at(host.eventLoop().nowNs() + SEED_HEAD_START.toNanos());
        } else {
            search.found(known);
        }
    }

    private synchronized List<Multiaddr> addressesOf(PeerId contact) {
        return newestFirst.getOrDefault(contact, List.of());
    }
}
