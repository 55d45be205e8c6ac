package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.RelayLimits;
import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.bootstrap.RememberedPeers;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.Source;
import dev.starling.junit.Node;
import dev.starling.junit.PublicIpfsNetwork;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** A client in the model of the public IPFS network. The slow tests print the figures of docs/reference/public-network.md. */
@Tag("large")
class PublicNetworkTest {
    /** The smallest file size in RFM 7. */
    private static final int CONTENT_BYTES = 52_429;

    private SimulatedWorld world;
    private PublicIpfsNetwork network;
    private TestInfo test;

    @BeforeEach
    void remember(TestInfo current) {
        test = current;
    }

    private void open(long seed, PublicIpfsNetwork.Options options) {
        close();
        world = SimulatedWorld.seeded(seed).fixedHandshakeKeys();
        network = PublicIpfsNetwork.on(world, options);
    }

    private static PublicIpfsNetwork.Options small() {
        return PublicIpfsNetwork.options().nodes(200);
    }

    @AfterEach
    void close() {
        if (world != null) {
            Baseline.closeBusyIfSlow(world, test);
        }
    }

    private Peer home(Consumer<PeerOptions> options) {
        return world.nextNat(NatKind.PRC).peer(all -> options.accept(all.srp(false)));
    }

    private Peer home() {
        return home(options -> options.bootstrap(PublicIpfsNetwork.BOOTSTRAP));
    }

    private byte[] content() {
        byte[] content = new byte[CONTENT_BYTES];
        world.random().nextBytes(content);
        return content;
    }

    private double seconds(Runnable action) {
        Duration start = world.elapsed();
        action.run();
        return world.elapsed().minus(start).toMillis() / 1000.0;
    }

    private List<Double> fetch(Peer client, int count) {
        List<Double> times = new ArrayList<>();
        while (times.size() < count) {
            byte[] content = content();
            Cid cid = network.provide(Source.file(content));
            times.add(seconds(
                    () -> assertThat(Ipfs.on(client).block(IpfsPath.of(cid))).isEqualTo(Bytes.wrap(content))));
        }
        return times;
    }

    private static double percentile(List<Double> values, int percent) {
        return values.stream().sorted().toList().get((values.size() * percent + 99) / 100 - 1);
    }

    private static long counter(Peer peer, String name) {
        return peer.status().counters().getOrDefault(name, 0L);
    }

    private static boolean hasRelay(Peer peer) {
        return peer.addresses().stream().anyMatch(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT));
    }

    private void await(String what, Duration timeout, BooleanSupplier condition) {
        Duration end = world.elapsed().plus(timeout);
        while (!condition.getAsBoolean()) {
            assertThat(world.elapsed()).as(what).isLessThan(end);
            world.run(Duration.ofMillis(100));
        }
    }

    // ---- fetching

    @Test
    void fetches_make_room_at_the_connection_limit_and_spare_a_stream_of_the_application() {
        open(1, small());
        Peer server = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        server.handle("/sink/1.0.0", stream -> stream.input().readAllBytes());
        Peer client = home(options -> options.bootstrap(PublicIpfsNetwork.BOOTSTRAP)
                .swarm(swarm -> swarm.connections(swarm.connections().limits(64, 32, 32))));
        Stream held =
                client.open(client.connect(server.addresses(), ofSeconds(10)).remote(), "/sink/1.0.0");

        assertThat(fetch(client, 6)).allMatch(seconds -> seconds < 10);

        assertThat(counter(client, "swarm.dropped.evicted")).isPositive();
        assertThat(counter(client, "swarm.connects.too-many")).isZero();
        assertThat(held.connection().isOpen()).isTrue();
        held.close();
    }

    @Test
    void a_provider_whose_record_has_a_former_address_is_looked_up() {
        open(2, PublicIpfsNetwork.options().nodes(1000).outdatedRecords(1));
        assertThat(fetch(home(), 2)).allMatch(seconds -> seconds < 10);
    }

    @Test
    void a_seed_gives_one_run_and_only_the_dialed_nodes_start() {
        List<String> hashes = new ArrayList<>();
        while (hashes.size() < 2) {
            open(3, small());
            assertThat(network.startedNodes()).isZero();
            fetch(home(), 1);
            assertThat(network.startedNodes()).isBetween(5, 120);
            hashes.add(world.traceHash());
        }
        assertThat(hashes.get(1)).isEqualTo(hashes.get(0));
    }

    @Test
    void options_that_leave_no_healthy_node_are_rejected() {
        assertThatThrownBy(() -> small().slow(1.5)).hasMessageContaining("slow must be a fraction");
        assertThatThrownBy(() -> open(1, small().slow(0.5).unresponsive(0.5))).hasMessageContaining("no healthy node");
    }

    @Test
    @Tag("slow")
    void a_hundred_consecutive_fetches_succeed_without_slowing_down_and_95_take_under_6_seconds() {
        open(Long.getLong("network.seed", 1), PublicIpfsNetwork.options());
        List<Double> times = fetch(home(), 100);
        double early = percentile(times.subList(0, 50), 50);
        double late = percentile(times.subList(50, 100), 50);
        System.out.printf(
                "fetches: median %.1f s (first half %.1f, second half %.1f), 95th percentile %.1f s, slowest %.1f s%n",
                percentile(times, 50), early, late, percentile(times, 95), percentile(times, 100));
        assertThat(percentile(times, 95)).isLessThan(6);
        assertThat(late).isLessThan(1.3 * early);
    }

    @Test
    @Tag("slow")
    void twenty_simultaneous_fetches_succeed() {
        open(1, PublicIpfsNetwork.options());
        List<Cid> cids = new ArrayList<>();
        while (cids.size() < 20) {
            cids.add(network.provide(Source.file(content())));
        }
        Peer client = home();
        Ipfs ipfs = Ipfs.on(client);
        List<Double> times = new ArrayList<>();
        cids.forEach(cid -> world.spawn("fetch", () -> times.add(seconds(() -> ipfs.block(IpfsPath.of(cid))))));
        await("all fetches end", ofSeconds(30), () -> times.size() == cids.size());
        System.out.printf(
                "simultaneous fetches: median %.1f s, slowest %.1f s%n", percentile(times, 50), percentile(times, 100));

        world.run(ofSeconds(60));
        assertThat(counter(client, "swarm.kept.out")).isGreaterThan(256);
        assertThat(client.connections())
                .as("the connections that the lookups leave behind")
                .hasSizeLessThanOrEqualTo(128);
        assertThat(client.status().counters().keySet()).noneMatch(name -> name.startsWith("limits."));
    }

    @Test
    void content_of_a_provider_behind_a_nat_is_fetched_after_hole_punching() {
        open(4, small());
        Peer desktop = home();
        Dht.on(desktop);
        await("a reservation", ofSeconds(30), () -> hasRelay(desktop));
        byte[] content = content();
        Cid cid = Ipfs.on(desktop).add(Source.file(content));
        assertThat(Ipfs.on(desktop).providerRecordCount(cid).await(ofMinutes(2)))
                .hasValueSatisfying(count -> assertThat(count).isGreaterThan(10));
        assertThat(Ipfs.on(home()).block(IpfsPath.of(cid))).isEqualTo(Bytes.wrap(content));
    }

    @SimulationTest(seeds = 2)
    void content_arrives_after_the_faults(Simulation simulation) {
        Cid cid = PublicIpfsNetwork.on(
                        simulation.world(), PublicIpfsNetwork.options().nodes(60))
                .provide(Source.file(new byte[CONTENT_BYTES]));
        boolean[] fetched = {false};
        Node.Program client = node -> {
            Peer peer = node.register(simulation
                    .world()
                    .peer(node.identity(), options -> options.srp(false).bootstrap(PublicIpfsNetwork.BOOTSTRAP)));
            Ipfs ipfs = Ipfs.on(peer);
            while (!fetched[0]) {
                try {
                    // Until the faults end, only the lookups and the connections are exercised.
                    if (simulation.isHealed()) {
                        fetched[0] = ipfs.block(IpfsPath.of(cid)).length() == CONTENT_BYTES;
                    } else {
                        Dht.on(peer).findProviders(cid.hash()).await(ofSeconds(10));
                    }
                } catch (PeerException e) {
                    node.log(String.valueOf(e.getMessage()));
                }
                simulation.world().sleep(ofSeconds(5));
            }
        };
        simulation.node("client", client);
        simulation.runWithFaults(ofSeconds(30));
        simulation.eventually("the content arrives", ofMinutes(2), () -> fetched[0]);
        Baseline.check(simulation);
    }

    // ---- two homes

    /** The homes use different bootstrap nodes, which would otherwise know the address. */
    private double connectById(Duration uptime) {
        List<String> entries =
                network.bootstrapAddresses().stream().map(Multiaddr::toString).toList();
        Peer desktop = home(options -> options.bootstrap(entries.subList(0, 4)));
        Dht.on(desktop);
        world.run(uptime);
        Peer laptop = home(options -> options.bootstrap(entries.subList(4, 8)));
        Dht.on(laptop);
        return seconds(() -> {
            laptop.connect(desktop.peerId(), ofMinutes(1));
            await(
                    "a direct connection",
                    ofMinutes(1),
                    () -> laptop.connections().stream()
                            .anyMatch(connection ->
                                    connection.remote().equals(desktop.peerId()) && !connection.relayed()));
        });
    }

    @Test
    void two_homes_connect_by_peer_id() {
        open(5, small());
        assertThat(connectById(ofSeconds(20))).isLessThan(10);
    }

    /** After two minutes, the nodes have closed the connections of the desktop's first lookup. */
    @Test
    @Tag("slow")
    void two_homes_connect_directly_within_10_seconds_in_95_percent_of_the_seeds() {
        List<Double> times = new ArrayList<>();
        for (int seed = 1; seed <= 40; seed++) {
            open(seed, PublicIpfsNetwork.options());
            times.add(connectById(ofMinutes(seed % 8 == 0 ? 18 : 2)));
        }
        System.out.printf(
                "direct connections: median %.1f s, 95th percentile %.1f s, slowest %.1f s%n",
                percentile(times, 50), percentile(times, 95), percentile(times, 100));
        assertThat(percentile(times, 95)).isLessThan(10);
    }

    @Test
    void a_new_relay_address_reaches_the_dht_within_seconds() {
        open(6, small());
        Peer desktop = home();
        Dht.on(desktop);
        world.run(ofMinutes(2));
        Peer relay = world.peer(options ->
                options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").protocol(new RelayService(RelayLimits.DEFAULT)));
        ProtocolHost.of(desktop).listen(relay.addresses().getFirst().encapsulate(Multiaddr.parse("/p2p-circuit")));
        world.run(ofSeconds(15));

        List<KadPeer> closest =
                Dht.on(home()).findClosestPeers(desktop.peerId().bytes()).await(ofMinutes(1));
        assertThat(desktop.connections().stream().map(Connection::remote))
                .as("identify has told the closest nodes")
                .contains(
                        closest.get(0).id(), closest.get(1).id(), closest.get(2).id());
    }

    @Test
    void full_relays_are_passed_over_at_once() {
        open(12, small().fullRelays(0.9));
        Peer desktop = home();
        Dht.on(desktop);
        await("a reservation", ofSeconds(6), () -> hasRelay(desktop));
        assertThat(counter(desktop, "host.relay-reservation-refused")).isGreaterThan(2);
    }

    // ---- bootstrapping

    @Test
    void one_silent_name_does_not_delay_the_other_bootstrap_nodes() {
        open(8, small());
        world.dns().dropQueries("_dnsaddr.node0.bootstrap.libp2p.io");
        Peer client = home();
        await("three bootstrap nodes", ofSeconds(2), () -> client.connections().size() == 3);
    }

    @Test
    void without_dns_a_restarted_peer_joins_through_the_nodes_that_it_remembers() {
        open(9, small());
        MemoryStore store = new MemoryStore();
        Peer client =
                home(options -> options.bootstrap(PublicIpfsNetwork.BOOTSTRAP).store(store));
        world.run(ofSeconds(5));
        StoppedPeer absent = world.leave(client);
        world.dns().dropQueries("_dnsaddr.bootstrap.libp2p.io");

        Peer restarted = world.restart(absent);
        await("a remembered node", ofSeconds(5), () -> !restarted.connections().isEmpty());
        assertThat(fetch(restarted, 1)).allMatch(seconds -> seconds < 10);
    }

    @Test
    void a_peer_without_a_store_saves_the_nodes_that_let_its_next_run_join_without_dns() {
        open(9, small());
        List<List<Multiaddr>> saves = new ArrayList<>();
        Peer first = home(options ->
                RememberedPeers.install(options.bootstrap(PublicIpfsNetwork.BOOTSTRAP), List.of(), saves::add));
        world.run(ofSeconds(5));
        first.close();
        world.dns().dropQueries("_dnsaddr.bootstrap.libp2p.io");

        Peer second = home(options ->
                RememberedPeers.install(options.bootstrap(PublicIpfsNetwork.BOOTSTRAP), saves.getLast(), saves::add));
        await("a remembered node", ofSeconds(5), () -> !second.connections().isEmpty());
        assertThat(fetch(second, 1)).allMatch(seconds -> seconds < 10);
        assertThat(saves).noneMatch(List::isEmpty);
    }

    @Test
    void a_store_from_the_public_network_does_not_lead_a_private_peer_back_there() {
        open(10, small());
        MemoryStore store = new MemoryStore();
        Peer client =
                home(options -> options.bootstrap(PublicIpfsNetwork.BOOTSTRAP).store(store));
        world.run(ofSeconds(5));
        client.close();

        Peer moved =
                home(options -> options.bootstrap("/dns4/seed.example/tcp/9001").store(store));
        world.run(ofSeconds(20));
        assertThat(moved.connections()).isEmpty();
    }

    @Test
    void without_dns_the_built_in_address_is_dialed_and_the_error_names_dns() {
        open(11, small());
        world.dns().txtRecords("_dnsaddr.bootstrap.libp2p.io");
        Set<String> dialed = new LinkedHashSet<>();
        Peer client =
                home(options -> options.bootstrap(PublicIpfsNetwork.BOOTSTRAP).gate((address, peer, outbound) -> {
                    dialed.add(address.toString());
                    return false;
                }));

        assertThatThrownBy(() -> client.connect(world.newIdentity().peerId(), ofSeconds(5)))
                .hasMessageContainingAll(
                        "_dnsaddr.bootstrap.libp2p.io: there is no such name",
                        "starling init HOST",
                        "the other known peers");
        assertThat(dialed).contains("/ip4/104.131.131.82/tcp/4001");
    }

    // ---- the model

    /** RFM 7 measured a mean of 0.55 s and a standard deviation of 0.48 s. As in go-libp2p, a dial includes identify. */
    @Test
    @Tag("slow")
    void dials_are_not_faster_than_the_measured_ones() {
        open(1, PublicIpfsNetwork.options());
        Dht dht = Dht.on(home());
        Set<KadPeer> nodes = new LinkedHashSet<>();
        for (int key = 0; nodes.size() < 400; key++) {
            nodes.addAll(dht.findClosestPeers(Bytes.utf8("key " + key)).await(ofMinutes(2)));
        }
        Peer dialer = home(options -> {});
        List<Double> times = new ArrayList<>();
        for (KadPeer node : nodes) {
            List<Multiaddr> addresses = node.addresses().stream()
                    .map(address -> address.withPeerId(node.id()))
                    .toList();
            times.add(seconds(
                    () -> dialer.connect(addresses, ofSeconds(30)).identified().await(ofSeconds(30))));
        }
        double mean = times.stream().mapToDouble(time -> time).average().orElseThrow();
        double deviation = Math.sqrt(times.stream()
                .mapToDouble(time -> (time - mean) * (time - mean))
                .average()
                .orElseThrow());
        System.out.printf("dials: mean %.2f s, standard deviation %.2f s%n", mean, deviation);
        assertThat(mean).isGreaterThanOrEqualTo(0.55);
        assertThat(deviation).isGreaterThanOrEqualTo(0.48);
    }
}
