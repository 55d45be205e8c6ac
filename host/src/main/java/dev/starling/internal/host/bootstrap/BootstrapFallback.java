package dev.starling.internal.host.bootstrap;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.discovery.DnsaddrMachine;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.internal.libp2p.relay.RelayCodec;
import dev.starling.libp2p.AddressKind;
import dev.starling.libp2p.KnownPeer;
import dev.starling.libp2p.PeerBook;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the addresses through which a host joins when the DNS names of its bootstrap peers lead nowhere. They come from the peer store,
 * which a state folder keeps across restarts, from {@link RememberedPeers}, and, for the public IPFS network, from a constant.
 */
public final class BootstrapFallback {
    /** The bootstrap list of the public IPFS network. */
    public static final Multiaddr PUBLIC_NETWORK = Multiaddr.parse("/dnsaddr/bootstrap.libp2p.io");

    private static final String PUBLIC_NODE_ID = "/p2p/QmaCpDMGvV2BGHeYERUEnRQAwe3N8SzbUtfsmvsqQLuvuJ";
    /** The bootstrap nodes that Kubo lists beside {@link #PUBLIC_NETWORK} (boxo, {@code autoconf.FallbackBootstrapPeers}). */
    private static final List<Multiaddr> PUBLIC_NODES = List.of(
            Multiaddr.parse("/ip4/104.131.131.82/udp/4001/quic-v1" + PUBLIC_NODE_ID),
            Multiaddr.parse("/ip4/104.131.131.82/tcp/4001" + PUBLIC_NODE_ID),
            Multiaddr.parse(
                    "/dnsaddr/va1.bootstrap.libp2p.io/p2p/12D3KooWKnDdG3iXw9eTFijk3EWSunZcFi54Zka4wmtqtt6rPxc8"));

    private static final int REMEMBERED_MAX = 8;

    private BootstrapFallback() {}

    /** Returns whether an address is that of the public IPFS network's list, or of one of its bootstrap nodes. */
    public static boolean isPublic(Multiaddr address) {
        return address.components().getFirst().text().matches("(?i)(.+\\.)?bootstrap\\.libp2p\\.io")
                || PUBLIC_NODES.contains(address);
    }

    /** Returns the addresses that stand in for a bootstrap list without any earlier contact. */
    public static List<Multiaddr> builtIn(List<Multiaddr> configured) {
        return configured.contains(PUBLIC_NETWORK) ? PUBLIC_NODES : List.of();
    }

    /**
     * Returns all addresses that stand in for a bootstrap list.
     *
     * @param earlier the addresses of {@link RememberedPeers}
     */
    public static List<Multiaddr> addresses(
            List<Multiaddr> configured, List<Multiaddr> earlier, PeerBook book, long nowNs) {
        return Stream.of(builtIn(configured), reached(configured, book, nowNs), earlier)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /**
     * Returns addresses with peer ids. A name with a peer id is replaced by that peer's last addresses. A name without one is replaced by
     * the relays and DHT servers that were reached most recently. Those of the public network replace only its own name, so that a state
     * folder that has moved to a private network does not return to the public one.
     */
    static List<Multiaddr> reached(List<Multiaddr> configured, PeerBook book, long nowNs) {
        List<Multiaddr> names =
                configured.stream().filter(DnsaddrMachine::isNamed).toList();
        List<KnownPeer> peers = new ArrayList<>();
        names.forEach(name -> name.peerId().flatMap(id -> book.peer(id, nowNs)).ifPresent(peers::add));
        if (names.stream().anyMatch(name -> name.peerId().isEmpty())) {
            boolean inPublicNetwork = configured.contains(PUBLIC_NETWORK);
            book.peers().stream()
                    .flatMap(id -> book.peer(id, nowNs).stream())
                    .filter(peer ->
                            isEntryPoint(peer, inPublicNetwork) && best(peer).isPresent())
                    .sorted(Comparator.comparing(
                            peer -> best(peer).orElseThrow(),
                            Comparator.comparingInt(KnownPeer.Address::failures)
                                    .thenComparingLong(address -> -address.untilNs())))
                    .limit(REMEMBERED_MAX)
                    .forEach(peers::add);
        }
        List<Multiaddr> addresses = new ArrayList<>();
        for (KnownPeer peer : peers) {
            PeerId id = peer.peer();
            best(peer).ifPresent(best -> addresses.add(best.address().withPeerId(id)));
        }
        return addresses;
    }

    private static boolean isEntryPoint(KnownPeer peer, boolean inPublicNetwork) {
        boolean servesPublicDht = peer.protocols().contains(KadCodec.PUBLIC_PROTOCOL);
        if (inPublicNetwork) {
            return servesPublicDht;
        }
        return !servesPublicDht
                && peer.protocols().stream()
                        .anyMatch(protocol ->
                                protocol.equals(RelayCodec.HOP.protocol()) || protocol.endsWith("/kad/1.0.0"));
    }

    /** Returns the best address at which this host has reached the peer directly. */
    private static Optional<KnownPeer.Address> best(KnownPeer peer) {
        return peer.addresses().stream()
                .filter(known -> known.kind() == AddressKind.CONFIRMED
                        && !known.address().has(MultiaddrProtocol.P2P_CIRCUIT))
                .findFirst();
    }
}
