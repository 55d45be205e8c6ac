package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.internal.libp2p.kad.wire.KadStream;
import dev.starling.libp2p.KadPeer;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Addresses from remote peers never lead to local services, whatever their DNS names resolve to. */
final class UntrustedAddressesTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final PeerId named = world.newIdentity().peerId();
    private final List<String> dialed = new ArrayList<>();
    private final Peer victim = world.peer(options -> options.srp(false).gate((address, peer, outbound) -> {
        dialed.add(address.toString());
        return true;
    }));

    @AfterEach
    void close() {
        world.close();
    }

    /** Lets the victim search a DHT whose only node names another peer at this address. */
    private void searchThroughNodeThatNames(String address) {
        Peer node = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        KadPeer closer = new KadPeer(named, List.of(Multiaddr.parse(address)));
        node.handle(DhtOptions.PUBLIC, stream -> {
            stream.readAll(KadCodec.SENT_BYTES_MAX);
            KadMessage answer = new KadMessage(
                    KadMessage.Type.FIND_NODE, Bytes.EMPTY, Optional.empty(), List.of(closer), List.of());
            stream.write(KadStream.framed(answer).array());
        });
        Dht dht = Dht.on(victim);
        victim.connect(node.addresses(), SOON);
        assertThat(dht.awaitRoutingTableSize(1, SOON)).isTrue();
        assertThatThrownBy(() -> victim.open(named, "/echo/1")).isInstanceOf(PeerException.class);
        assertThatThrownBy(() -> dht.connect(closer, SOON)).isInstanceOf(PeerException.class);
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 4001", "10.1.2.3, 4001", "11.99.0.1, 25"})
    void a_name_from_the_dht_is_checked_after_resolution(String ip, int port) {
        world.dns().address("trap.example", IpAddress.parse(ip));
        searchThroughNodeThatNames("/dns4/trap.example/tcp/" + port);
        assertThat(dialed).noneMatch(address -> address.contains(ip));
        assertThat(victim.status().counters()).containsKey("host.untrusted-address-rejected");
    }

    @Test
    void a_name_from_the_dht_may_lead_to_a_public_address() {
        world.dns().address("peer.example", IpAddress.parse("11.99.0.1"));
        searchThroughNodeThatNames("/dns4/peer.example/tcp/4001");
        assertThat(dialed).contains("/ip4/11.99.0.1/tcp/4001");
    }

    @Test
    void the_name_of_a_relay_in_the_address_book_is_checked_after_resolution() {
        world.dns().address("trap.example", IpAddress.LOOPBACK);
        Multiaddr circuit = Multiaddr.parse(
                "/dns4/trap.example/tcp/25/p2p/" + world.newIdentity().peerId() + "/p2p-circuit");
        ProtocolHost.of(victim).withPeerBook(book -> book.learned(named, List.of(circuit), PeerBook.UNKNOWN_SOURCE, 0));
        assertThatThrownBy(() -> victim.open(named, "/echo/1")).hasMessageContaining("not dialed");
        assertThat(dialed).noneMatch(address -> address.contains("127.0.0.1"));
    }

    @Test
    void a_zone_does_not_hide_a_loopback_address() {
        Multiaddr zoned = Multiaddr.parse("/ip6zone/lo/ip6/::1/tcp/25");
        assertThat(PeerBook.acceptable(zoned, PeerBook.UNKNOWN_SOURCE)).isFalse();
        assertThat(PeerBook.acceptable(zoned, Optional.empty())).isTrue();
    }
}
