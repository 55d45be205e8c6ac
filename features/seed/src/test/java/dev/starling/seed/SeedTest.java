package dev.starling.seed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.MailboxLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.config.TurnCredentials;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.dht.Dht;
import dev.starling.internal.host.bootstrap.SeedTurnUser;
import dev.starling.internal.host.bootstrap.ServiceDirectory;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.IncomingTransfer;
import dev.starling.transfer.OutgoingTransfer;
import dev.starling.transfer.Transfers;
import dev.starling.webrtc.ChannelOptions;
import dev.starling.webrtc.PeerConnection;
import dev.starling.webrtc.WebRtc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SeedTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer client(Seed seed) {
        return world.nextNat(NatKind.SYM).peer(options -> options.bootstrap(seed.address()));
    }

    @Test
    void peers_behind_symmetric_nats_connect_through_the_relay() {
        Seed seed = Seed.start(world);
        assertThat(world.elapsed()).isZero();
        Peer ann = client(seed);
        assertThat(ann.awaitReachable(TIMEOUT)).isTrue();
        assertThat(client(seed).connect(ann.peerId(), TIMEOUT).relayed()).isTrue();
    }

    @Test
    void the_members_of_a_group_find_each_other() {
        Seed seed = Seed.start(world);
        Pending<String> received = world.pending();
        client(seed).joinGroup("birds", "nest").subscribe(message -> received.complete(message.text()));
        PeerGroup group = client(seed).joinGroup("birds", "nest");
        world.sleep(Duration.ofSeconds(5));
        group.publish("hello");
        assertThat(received.await(TIMEOUT)).contains("hello");
    }

    @Test
    void the_subscribers_of_a_topic_find_each_other() {
        Seed seed = Seed.start(world);
        Pending<String> received = world.pending();
        Gossip.on(client(seed)).topic("news").subscribe(message -> received.complete(message.text()));
        Topic news = Gossip.on(client(seed)).topic("news");
        assertThat(news.awaitPeers(1, TIMEOUT)).isTrue();
        news.publish("hello");
        assertThat(received.await(TIMEOUT)).contains("hello");
    }

    @Test
    void the_dht_stores_provider_records() {
        Seed seed = Seed.start(world);
        Peer ann = client(seed);
        assertThat(ann.awaitReachable(TIMEOUT)).isTrue();
        Dht provider = Dht.on(ann);
        Dht reader = Dht.on(client(seed));
        assertThat(provider.awaitRoutingTableSize(1, TIMEOUT)).isTrue();
        assertThat(reader.awaitRoutingTableSize(1, TIMEOUT)).isTrue();
        provider.startProviding(Bytes.utf8("key")).await(TIMEOUT);
        assertThat(reader.findProviders(Bytes.utf8("key"), 1).await(TIMEOUT)).hasSize(1);
    }

    @Test
    void webrtc_crosses_two_symmetric_nats_through_turn() {
        assertTurnWorks(Seed.start(world));
    }

    @Test
    void a_drain_reports_turn_allocations() {
        Seed seed = Seed.start(world);
        assertTurnWorks(seed);
        assertThat(seed.peer().drain(TIMEOUT)).hasToString("cut off 2 unfinished operations: TURN allocation (2)");
    }

    private void assertTurnWorks(Seed seed) {
        PeerConnection caller = WebRtc.open(client(seed), seed::configureWebRtc).offer();
        PeerConnection callee = WebRtc.open(client(seed), seed::configureWebRtc).answer(caller.localDescription());
        caller.acceptAnswer(callee.localDescription());
        caller.open("positions", ChannelOptions.RELIABLE).send("12,7");
        assertThat(callee.accept(TIMEOUT).orElseThrow().receive().orElseThrow().text())
                .isEqualTo("12,7");
        Pending<Long> relayed = world.pending();
        seed.stun().orElseThrow().readCounters(counters -> relayed.complete(counters.get("turn.to-clients")));
        assertThat(relayed.await(TIMEOUT).orElseThrow()).isPositive();
    }

    @Test
    void a_file_crosses_the_transit_relay(@TempDir Path from, @TempDir Path to) throws IOException {
        Seed seed = Seed.start(world);
        Path file = Files.writeString(from.resolve("notes"), "x".repeat(50_000));
        Transfers ann = Transfers.on(world.nextNat(NatKind.SYM).peer(options -> {}));
        Transfers ben = Transfers.on(world.nextNat(NatKind.SYM).peer(options -> {}));
        try (OutgoingTransfer out = ann.sendFiles(LocalContents.of(file), seed::configureTransfer);
                IncomingTransfer in = ben.receive(out.code(TIMEOUT).orElseThrow(), seed::configureTransfer)) {
            in.awaitOffer(TIMEOUT);
            in.accept(DownloadFolder.of(to, "notes"), TIMEOUT);
        }
        assertThat(to.resolve("notes")).hasSameBinaryContentAs(file);
        assertThat(seed.transit().orElseThrow().counters().get("bytes")).isGreaterThan(50_000);
    }

    @Test
    void a_crash_ends_all_services_and_a_restart_brings_them_back_at_the_same_addresses() {
        Seed seed = Seed.start(world);
        List<Object> before = addresses(seed);
        StoppedPeer crashed = world.crash(seed.peer());
        Peer ann = client(seed);
        assertThat(ann.awaitReachable(TIMEOUT)).isFalse();
        assertThat(WebRtc.open(ann, seed::configureWebRtc).offer().localDescription())
                .doesNotContain("typ srflx", "typ relay");
        assertThatThrownBy(() -> Transfers.on(ann)
                        .sendText("hello", seed::configureTransfer)
                        .code(TIMEOUT))
                .isInstanceOf(PeerException.class);

        assertThat(world.restart(crashed)).isSameAs(seed.peer());
        assertThat(addresses(seed)).isEqualTo(before);
        assertThat(client(seed).awaitReachable(TIMEOUT)).isTrue();
        assertTurnWorks(seed);
        sendText(seed, ann, client(seed));
    }

    private static List<Object> addresses(Seed seed) {
        return List.of(
                seed.address(),
                seed.relayAddresses(),
                seed.stunAddress(),
                seed.turnAddress(),
                seed.turnUsers(),
                seed.mailboxUrl(),
                seed.transitAddress());
    }

    private static void sendText(Seed seed, Peer from, Peer to) {
        try (OutgoingTransfer out = Transfers.on(from).sendText("hello", seed::configureTransfer);
                IncomingTransfer in =
                        Transfers.on(to).receive(out.code(TIMEOUT).orElseThrow(), seed::configureTransfer)) {
            assertThat(in.awaitOffer(TIMEOUT)).asString().contains("hello");
        }
    }

    @Test
    void a_disabled_service_has_no_address() {
        Seed seed = Seed.start(world, options -> options.service(SeedService.TURN, false));
        assertThat(seed.stunAddress()).endsWith(":3478");
        assertThatThrownBy(seed::turnAddress).hasMessageContaining("does not run the service TURN");
    }

    @Test
    void a_taken_port_is_reported_with_its_setting() {
        assertThatThrownBy(() -> Seed.start(world, options -> options.port(SeedService.MAILBOX, 4001)))
                .hasMessageContainingAll("the mailbox server", "SeedOptions.port(MAILBOX");
    }

    @Test
    void settings_that_cannot_work_are_rejected_before_anything_starts() {
        SeedOptions options = new SeedOptions();
        assertThatThrownBy(() -> options.announce(IpAddress.ANY)).hasMessageContaining("cannot announce 0.0.0.0");
        assertThatThrownBy(() -> options.stunAddresses(List.of(IpAddress.LOOPBACK, IpAddress.parse("::1"))))
                .hasMessageContaining("one IP family");
        assertThatThrownBy(() -> options.mailbox(MailboxLimits.DEFAULT, 5000, ServicePolicy.OPEN))
                .hasMessageContaining("from 1 to 2000 clients, not 5000");
        assertThatThrownBy(() -> options.onFailure(null)).isInstanceOf(NullPointerException.class);
    }

    @Test
    void a_real_seed_serves_on_free_ports_and_releases_them() {
        try (World real = RealWorld.open()) {
            Seed seed = Seed.start(real, options -> options.listen("127.0.0.1:0"));
            Peer ann = real.peer(options -> options.bootstrap(seed.address()));
            ServiceDirectory services =
                    ServiceDirectory.query(ann.connect(seed.peer().peerId(), TIMEOUT), TIMEOUT);
            assertThat(services.turnUser()).endsWith(":" + ann.peerId());
            sendText(seed, ann, real.peer(options -> {}));
            seed.close();
            Seed again = Seed.start(
                    real,
                    options -> options.listen("127.0.0.1:0")
                            .port(SeedService.MAILBOX, services.mailboxPort())
                            .port(SeedService.TRANSIT, services.transitPort()));
            assertThat(again.mailboxUrl()).isEqualTo(seed.mailboxUrl());
        }
    }

    @Test
    void issued_turn_credentials_are_renewed_expire_and_end_when_they_are_withdrawn() {
        AtomicBoolean open = new AtomicBoolean(true);
        Seed seed = Seed.start(world, options -> options.publishTurnUser(open::get));
        SeedTurnUser user = new SeedTurnUser(Endpoint.parse(seed.turnAddress()));
        world.peer(options -> options.srp(false).bootstrap(seed.address()).protocol(user));
        world.run(Duration.ofSeconds(5));
        TurnCredentials first = user.current().orElseThrow();
        assertThat(seed.turnUsers()).doesNotContainValue(first.password());
        assertThat(allocates(seed, first)).isTrue();

        world.run(Duration.ofHours(13));
        assertThat(allocates(seed, first)).isFalse();
        assertThat(allocates(seed, user.current().orElseThrow())).isTrue();
        open.set(false);
        assertThat(allocates(seed, user.current().orElseThrow())).isFalse();
    }

    private boolean allocates(Seed seed, TurnCredentials user) {
        try (Peer peer = world.peer(options -> options.srp(false))) {
            return WebRtc.open(peer, options -> options.turn(seed.turnAddress(), user.user(), user.password()))
                    .offer()
                    .localDescription()
                    .contains("typ relay");
        }
    }

    @Test
    void a_withdrawn_turn_user_loses_its_allocations_before_the_next_datagram() {
        Seed seed = Seed.start(world, options -> options.turnUser("ann", "a").turnUser("ben", "b"));
        seed.turnUsers()
                .forEach((user, password) -> WebRtc.open(
                                client(seed), options -> options.turn(seed.turnAddress(), user, password))
                        .offer()
                        .localDescription());
        seed.replaceTurnUsers(Map.of("ann", "a"), Optional.empty());
        assertThat(allocates(seed, new TurnCredentials("ben", "b"))).isFalse();
        Pending<Long> left = world.pending();
        seed.stun().orElseThrow().readCounters(counters -> left.complete(counters.get("turn.allocations")));
        assertThat(left.await(TIMEOUT)).contains(1L);
    }
}
