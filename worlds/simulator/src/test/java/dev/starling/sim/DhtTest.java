package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.dht.DhtOptions.Mode;
import dev.starling.dht.DhtQuery;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.internal.libp2p.kad.wire.KadStream;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts in the public Kademlia network, over simulated connections. */
final class DhtTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Multihash CONTENT = Multihash.sha2_256(Bytes.wrap(Hashes.sha256(new byte[] {1})));

    private final SimulatedWorld world = SimulatedWorld.seeded(3);
    private final Peer seed = host(options -> {});

    @AfterEach
    void close() {
        world.close();
    }

    private Peer host(Consumer<PeerOptions> more) {
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/4001");
            more.accept(options);
        });
    }

    private Peer joining() {
        return host(options -> options.bootstrap(seed.addresses().getFirst().toString()));
    }

    private List<Dht> network(int size) {
        List<Dht> all = new ArrayList<>();
        Dht first = Dht.on(seed, DhtOptions.publicIpfs().mode(Mode.SERVER));
        all.add(first);
        for (int i = 1; i < size; i++) {
            all.add(Dht.on(joining()));
        }
        assertThat(world.runUntil(
                        () -> all.stream().allMatch(dht -> dht.status().serving()), SOON))
                .as("strangers reach them, so they serve")
                .isTrue();
        world.run(Duration.ofSeconds(20));
        return all;
    }

    @Test
    void a_peer_that_joins_long_after_it_has_connected_finds_its_bootstrap_node() {
        Dht.on(seed, DhtOptions.publicIpfs().mode(Mode.SERVER));
        Peer late = joining();
        world.run(Duration.ofSeconds(10));

        assertThat(Dht.on(late, DhtOptions.publicIpfs().mode(Mode.CLIENT))
                        .awaitRoutingTableSize(1, Duration.ofSeconds(2)))
                .isTrue();
    }

    @Test
    @StillUses(accounts = StillUses.OPEN_STREAM, reason = "the stream stays open")
    void a_peer_is_reached_by_nothing_but_its_id() {
        network(12);
        Peer wanted = joining();
        Dht.on(wanted);
        wanted.handle("/echo/1", stream -> stream.write(stream.readAll(100)));
        Peer stranger = joining();
        Dht.on(stranger);
        world.run(Duration.ofSeconds(20));

        assertThat(stranger.open(wanted.peerId(), "/echo/1").connection().remote())
                .isEqualTo(wanted.peerId());
    }

    @Test
    void what_one_provides_others_find_and_can_watch_the_search() {
        List<Dht> network = network(12);
        assertThat(network.get(2).startProviding(CONTENT).await(SOON)).hasSizeGreaterThan(8);

        DhtQuery<List<KadPeer>> search = network.get(9).findProviders(CONTENT, 1);
        List<DhtEvent> news = new ArrayList<>();
        search.onEvent(news::add);
        assertThat(search.await(SOON)).hasSize(1);
        assertThat(news).anyMatch(one -> one instanceof DhtEvent.Provider);
    }

    @Test
    void a_name_is_published_and_resolved() {
        List<Dht> network = network(12);
        Identity site = Identity.generate(new SplittableRandom(4));
        network.get(1).publishName(site, "/ipfs/one").await(SOON);
        assertThat(network.get(5).resolveName(site.peerId()).await(SOON)).isEqualTo("/ipfs/one");
        network.get(2).publishName(site, "/ipfs/two").await(SOON);
        assertThat(network.get(7).resolveName(site.peerId()).await(SOON)).isEqualTo("/ipfs/two");
    }

    @Test
    void a_search_ends_with_the_reason() {
        List<Dht> network = network(5);
        PeerId nobody = Identity.generate(new SplittableRandom(5)).peerId();
        assertThat(catchThrowableOfType(
                                PeerException.class,
                                () -> network.get(1).findAddresses(nobody).await(SOON))
                        .code())
                .isEqualTo(PeerException.Code.NOT_FOUND);
        assertThat(catchThrowableOfType(
                                PeerException.class,
                                () -> network.get(1)
                                        .putValue(Bytes.utf8("/what/x"), Bytes.utf8("y"))
                                        .await(SOON))
                        .code())
                .isEqualTo(PeerException.Code.UNSUPPORTED);
        DhtQuery<KadPeer> search = network.get(1).findAddresses(nobody);
        search.cancel();
        assertThat(catchThrowableOfType(PeerException.class, () -> search.await(SOON))
                        .code())
                .isEqualTo(PeerException.Code.CLOSED);
        Dht alone = Dht.on(host(options -> {}));
        assertThat(catchThrowableOfType(
                                PeerException.class,
                                () -> alone.findAddresses(nobody).await(SOON))
                        .code())
                .isEqualTo(PeerException.Code.UNREACHABLE);
    }

    @Test
    void a_peer_that_is_closed_says_so() {
        Dht dht = Dht.on(seed);
        world.run(Duration.ofSeconds(1));
        seed.close();
        world.run(Duration.ofSeconds(1));
        assertThat(catchThrowableOfType(
                                PeerException.class,
                                () -> dht.findClosestPeers(CONTENT.bytes()).await(SOON))
                        .code())
                .isEqualTo(PeerException.Code.CLOSED);
    }

    @Test
    void who_cannot_be_reached_asks_and_is_not_asked() {
        network(6);
        world.nextNat(NatKind.SYM);
        Peer home = joining();
        Dht dht = Dht.on(home);
        assertThat(dht.awaitRoutingTableSize(3, SOON)).isTrue();
        world.run(Duration.ofMinutes(5));
        assertThat(dht.status().serving()).isFalse();
        assertThat(dht.findClosestPeers(CONTENT.bytes()).await(SOON)).hasSizeGreaterThan(3);
        assertThat(Dht.on(joining()).findClosestPeers(home.peerId().bytes()).await(SOON))
                .extracting(KadPeer::id)
                .doesNotContain(home.peerId());
    }

    @Test
    @Tag("large")
    void a_host_that_comes_back_knows_the_network_without_a_peer_to_begin_with() {
        network(12);
        MemoryStore store = new MemoryStore();
        Identity identity = Identity.generate(new SplittableRandom(6));
        Peer first = world.peer(
                identity,
                options -> options.srp(false)
                        .store(store)
                        .listen("/ip4/0.0.0.0/tcp/4001")
                        .bootstrap(seed.addresses().getFirst().toString()));
        Dht.on(first).awaitRoutingTableSize(8, SOON);
        world.run(Duration.ofSeconds(20));
        first.close();

        Peer again =
                world.peer(identity, options -> options.srp(false).store(store).listen("/ip4/0.0.0.0/tcp/4001"));
        Duration before = world.elapsed();
        assertThat(Dht.on(again).awaitRoutingTableSize(8, SOON)).isTrue();
        assertThat(world.elapsed().minus(before)).isLessThan(Duration.ofSeconds(3));
    }

    @Test
    void a_host_that_comes_back_still_knows_who_provides_what() {
        MemoryStore store = new MemoryStore();
        Identity identity = Identity.generate(new SplittableRandom(7));
        Consumer<PeerOptions> same = options -> options.srp(false).store(store).listen("/ip4/0.0.0.0/tcp/4001");
        Peer first = world.peer(identity, same);
        Dht.on(first, DhtOptions.publicIpfs().mode(Mode.SERVER));
        String address = first.addresses().getFirst().toString();
        Dht provider = Dht.on(host(options -> options.bootstrap(address)));
        assertThat(provider.startProviding(CONTENT).await(SOON)).hasSize(1);
        first.close();
        world.run(Duration.ofMinutes(1));

        Peer again = world.peer(identity, same);
        Dht.on(again, DhtOptions.publicIpfs().mode(Mode.SERVER));
        Peer asker =
                host(options -> options.bootstrap(again.addresses().getFirst().toString()));
        assertThat(Dht.on(asker).findProviders(CONTENT, 1).await(SOON)).hasSize(1);
    }

    @Test
    void one_peer_joins_a_network_once_and_may_join_others() {
        Dht.on(seed);
        assertThat(Dht.on(seed)).isNotNull();
        assertThat(catchThrowableOfType(PeerException.class, () -> Dht.on(seed, DhtOptions.publicIpfs()))
                        .code())
                .isEqualTo(PeerException.Code.UNSUPPORTED);
        Dht.on(seed, DhtOptions.forProtocolPrefix("/chat"));
        Dht.on(seed, DhtOptions.lan());
    }

    @Test
    @Tag("slow")
    void a_name_holds_for_as_long_as_its_peer_is_open() {
        Dht keeper = Dht.on(seed, DhtOptions.publicIpfs().mode(Mode.SERVER));
        Peer site = joining();
        Dht.on(site).publishName("/ipfs/one").await(SOON);
        world.run(Dht.NAME_LIFETIME.plusHours(1));
        assertThat(keeper.resolveName(site.peerId()).await(SOON)).isEqualTo("/ipfs/one");
    }

    @Test
    void a_path_that_is_too_long_for_a_name_is_refused_with_the_reason() {
        Dht.on(seed, DhtOptions.publicIpfs().mode(Mode.SERVER));
        DhtQuery<List<KadPeer>> publishing = Dht.on(joining()).publishName("/".repeat(5000));
        assertThat(catchThrowableOfType(PeerException.class, () -> publishing.await(SOON)))
                .hasMessageContaining("1 to 4096 bytes, not 5000");
    }

    @Test
    void a_listener_that_throws_ends_its_own_search_and_no_other() {
        Dht.on(seed, DhtOptions.publicIpfs().mode(Mode.SERVER));
        Dht dht = Dht.on(joining());
        DhtQuery<List<KadPeer>> search = dht.findClosestPeers(CONTENT.bytes()).onEvent(news -> {
            throw new IllegalStateException("nobody reads");
        });
        assertThat(catchThrowableOfType(RuntimeException.class, () -> search.await(SOON)))
                .hasMessageContaining("listener threw");
        assertThat(dht.findClosestPeers(CONTENT.bytes()).await(SOON)).hasSize(1);
    }

    @Test
    void the_first_host_serves_within_seconds_of_its_first_visitor() {
        Dht.on(seed);
        Dht visitor = Dht.on(joining(), DhtOptions.publicIpfs().mode(Mode.CLIENT));
        assertThat(visitor.awaitRoutingTableSize(1, Duration.ofSeconds(8))).isTrue();
    }

    @Test
    void a_server_keeps_all_provider_records_that_arrive_in_one_run() {
        Dht server = Dht.on(seed, DhtOptions.publicIpfs().mode(Mode.SERVER));
        Peer provider = joining();
        KadPeer self = new KadPeer(provider.peerId(), provider.addresses());
        try (Stream stream = provider.open(seed.addresses().getFirst(), DhtOptions.PUBLIC)) {
            for (int i = 0; i < 2000; i++) {
                stream.write(KadStream.framed(KadMessage.provide(Bytes.utf8("block " + i), self))
                        .array());
            }
            stream.closeWrite();
            stream.readAll(1);
        }
        world.run(Duration.ofSeconds(11));
        assertThat(server.status().storedRecords()).isEqualTo(2000);
    }
}
