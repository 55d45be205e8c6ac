package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RelayLimits;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.dht.Dht;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Connectivity;
import dev.starling.reach.RelayService;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A host finds out from others whether strangers reach it, and tells of addresses where they do (AutoNAT). */
final class OpenAddressesTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final SimulatedWorld world = SimulatedWorld.seeded(13);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer open() {
        return world.peer(options ->
                options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").protocol(new RelayService(RelayLimits.DEFAULT)));
    }

    private Peer behind(NatKind nat, List<Peer> known) {
        world.nextNat(nat);
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/4001");
            known.forEach(peer -> options.bootstrap(peer.addresses().getFirst().toString()));
        });
    }

    private static List<Multiaddr> outer(Peer peer) {
        return peer.addresses().stream()
                .filter(address -> !address.toString().contains("/p2p-circuit")
                        && !address.endpoint().orElseThrow().ip().isPrivate())
                .toList();
    }

    @Test
    void behind_a_router_that_lets_everybody_in_the_outer_address_is_found_and_told() {
        List<Peer> known = List.of(open(), open(), open());
        Peer peer = behind(NatKind.FULL, known);
        assertThat(world.runUntil(() -> !outer(peer).isEmpty(), SOON))
                .as("%s", peer.status().counters())
                .isTrue();
        Peer stranger = open();
        assertThat(stranger.connect(outer(peer), Duration.ofSeconds(5)).remote())
                .isEqualTo(peer.peerId());
    }

    @Test
    void a_host_that_knew_nobody_asks_the_first_who_comes() {
        Peer peer = open();
        world.run(Duration.ofSeconds(20));
        open().connect(peer.addresses(), Duration.ofSeconds(5));
        world.run(Duration.ofSeconds(5));
        assertThat(peer.status().counters()).containsKey("host.reach-reached");
    }

    @Test
    void not_everybody_is_asked_about_an_address_that_nobody_dials() {
        // A port that belongs to services of machines.
        Peer peer = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/999"));
        for (int i = 0; i < 20; i++) {
            open().connect(peer.addresses(), Duration.ofSeconds(5));
            world.run(Duration.ofSeconds(2));
        }
        assertThat(peer.status().counters()).containsEntry("host.reach-not-tried", 8L);
    }

    @Test
    void behind_one_that_does_not_no_outer_address_is_told_and_relays_are_used() {
        List<Peer> known = List.of(open(), open(), open());
        Peer peer = behind(NatKind.PRC, known);
        world.run(SOON);
        assertThat(outer(peer)).isEmpty();
        assertThat(peer.status().counters().get("host.reach-unreachable")).isGreaterThanOrEqualTo(3);
        assertThat(peer.addresses()).anyMatch(address -> address.toString().contains("/p2p-circuit"));
    }

    /** As go-libp2p asks, which has seen nothing but its own interfaces: the status of the answer. */
    private long firstVersion(Peer asker, Peer server) {
        ProtoWriter who = new ProtoWriter()
                .bytes(1, asker.peerId().bytes())
                .bytes(2, Multiaddr.parse("/ip4/10.0.0.2/tcp/4001").bytes());
        Bytes question = new ProtoWriter()
                .varint(1, 0)
                .message(2, new ProtoWriter().message(1, who))
                .toBytes();
        asker.connect(server.addresses(), Duration.ofSeconds(5));
        try (Stream stream = asker.open(server.peerId(), "/libp2p/autonat/1.0.0")) {
            ByteBuffer framed = LengthPrefixed.framed(question);
            byte[] bytes = new byte[framed.remaining()];
            framed.get(bytes);
            stream.write(bytes);
            Bytes answer = new LengthPrefixed(1000).read(ByteBuffer.wrap(stream.readAll(1000)));
            ProtoReader in = ProtoReader.of(answer);
            while (in.next()) {
                if (in.field() == 3) {
                    ProtoReader response = in.message();
                    response.next();
                    return response.varint();
                }
                in.skip();
            }
            return -1;
        }
    }

    @Test
    void who_knows_only_private_addresses_is_told_whether_strangers_get_in() {
        Peer server = open();
        assertThat(firstVersion(behind(NatKind.PRC, List.of()), server))
                .as("E_DIAL_ERROR")
                .isEqualTo(100);
        assertThat(firstVersion(behind(NatKind.FULL, List.of()), server))
                .as("OK")
                .isZero();
    }

    @Test
    void behind_a_router_that_lets_in_only_those_it_knows_a_stranger_still_gets_through() {
        Peer peer = behind(NatKind.ARC, List.of(open()));
        world.run(SOON);
        assertThat(open().connect(peer.addresses(), Duration.ofSeconds(5)).remote())
                .isEqualTo(peer.peerId());
    }

    private boolean serves(Dht dht) {
        return dht.status().serving();
    }

    @Test
    void behind_a_router_that_lets_in_only_those_it_knows_a_host_serves_no_kademlia_network() {
        Peer peer = behind(NatKind.ARC, List.of(open(), open(), open()));
        Dht dht = Dht.on(peer);
        assertThat(world.runUntil(() -> serves(dht), SOON)).isFalse();
        assertThat(peer.status().counters())
                .as("those whom it has dialed get in")
                .containsKey("host.reach-reached");
        assertThat(Connectivity.unconfirmedAddresses(peer)).isNotEmpty();
    }

    @Test
    void it_serves_in_the_moment_in_which_a_real_stranger_has_come() {
        Peer peer = behind(NatKind.FULL, List.of(open()));
        Dht dht = Dht.on(peer);
        world.run(Duration.ofSeconds(33));
        assertThat(serves(dht)).isFalse();
        open().connect(outer(peer), Duration.ofSeconds(5));
        assertThat(world.runUntil(() -> serves(dht), Duration.ofMillis(200))).isTrue();
        assertThat(Connectivity.unconfirmedAddresses(peer)).isEmpty();
    }

    private Peer knowingOfOthers(NatKind nat) {
        Peer peer = behind(nat, List.of(open()));
        for (Peer other : List.of(open(), open(), open())) {
            ProtocolHost host = ProtocolHost.of(peer);
            List<Multiaddr> there = ProtocolHost.of(other).addresses();
            host.withPeerBook(book -> book.learned(
                    other.peerId(),
                    there,
                    PeerBook.UNKNOWN_SOURCE,
                    host.eventLoop().nowNs()));
        }
        return peer;
    }

    @Test
    void peers_that_it_only_knows_of_are_asked_as_strangers() {
        Dht full = Dht.on(knowingOfOthers(NatKind.FULL));
        assertThat(world.runUntil(() -> serves(full), Duration.ofSeconds(10))).isTrue();

        Peer restricted = knowingOfOthers(NatKind.ARC);
        Dht dht = Dht.on(restricted);
        assertThat(world.runUntil(() -> !outer(restricted).isEmpty(), SOON)).isTrue();
        assertThat(world.runUntil(() -> serves(dht), SOON)).isFalse();
        assertThat(outer(restricted)).as("two strangers have tried in vain").isEmpty();
    }

    @Test
    void a_server_without_ipv6_does_not_call_such_an_address_unreachable() {
        Peer server = open();
        Peer peer = world.peer(options -> options.srp(false)
                .listen("/ip4/127.0.0.1/tcp/4001")
                .announce("/ip6/2a01::7/tcp/4001")
                .bootstrap(server.addresses().getFirst().toString()));
        world.run(Duration.ofSeconds(30));
        assertThat(peer.status().counters())
                .containsKey("host.reach-not-tried")
                .doesNotContainKey("host.reach-unreachable");
    }

    @Test
    void who_is_still_let_in_after_a_restart_is_no_stranger() {
        Peer old = open();
        MemoryStore store = new MemoryStore();
        Peer peer = world.nextNat(NatKind.ARC)
                .peer(options ->
                        options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").store(store));
        peer.connect(old.addresses(), SOON).identified().await(SOON);
        Peer again = world.restart(world.leave(peer));
        world.run(Duration.ofMillis(1));
        Endpoint from = old.addresses().getFirst().endpoint().orElseThrow();
        assertThat(ProtocolHost.of(again).hasRecentlyDialed(from.ip())).isTrue();
    }

    @Test
    void an_address_at_which_others_get_in_is_known_as_reached() {
        Peer server = open();
        Peer first = behind(NatKind.FULL, List.of(server));
        assertThat(world.runUntil(() -> !outer(first).isEmpty(), SOON)).isTrue();
        Multiaddr there = outer(first).getFirst().withoutPeerId().orElseThrow();
        assertThat(Connectivity.confirmedAddresses(first)).containsExactly(there);
    }
}
