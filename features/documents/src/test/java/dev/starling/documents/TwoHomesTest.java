package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.RelayLimits;
import dev.starling.config.RendezvousLimits;
import dev.starling.core.IpAddress;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.RendezvousPoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two peers behind NATs whose only option is the address of a seed. */
final class TwoHomesTest {
    private static final Duration SOON = Duration.ofSeconds(10);
    private static final String ECHO = "/echo/1";

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer seed = world.peer(options -> options.srpBootstrapNode(true)
            .listen("0.0.0.0:9001")
            .listen("/ip4/0.0.0.0/tcp/9001")
            .protocol(new RelayService(RelayLimits.DEFAULT))
            .protocol(new RendezvousPoint(RendezvousLimits.DEFAULT)));
    private final IpAddress seedIp =
            seed.addresses().getFirst().endpoint().orElseThrow().ip();

    @AfterEach
    void close() {
        world.close();
    }

    private Peer atHome(Consumer<PeerOptions> options) {
        return world.nextNat(NatKind.PRC).peer(options);
    }

    private Peer atHome() {
        return atHome(options -> options.bootstrap(seedIp + ":9001"));
    }

    @Test
    void concurrent_tasks_get_the_documents_of_their_peers_without_blocking_the_simulation() {
        List<Documents> opened = new CopyOnWriteArrayList<>();
        Peer first = atHome();
        for (Peer peer : List.of(first, first, atHome())) {
            world.spawn("open", () -> opened.add(Documents.on(peer)));
        }
        assertThat(world.runUntil(() -> opened.size() == 3, SOON)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"/ip4/IP/tcp/9001, true", "IP:9001, true", "IP:9001, false", "seed.example:9001, true"})
    void they_connect_by_peer_id_and_get_a_direct_connection(String form, boolean srp) {
        world.dns().address("seed.example", seedIp);
        Consumer<PeerOptions> options = set -> set.srp(srp).bootstrap(form.replace("IP", seedIp.toString()));
        Peer server = atHome(options);
        server.handle(ECHO, stream -> stream.write(stream.readAll(100)));
        assertThat(server.awaitReachable(SOON)).isTrue();

        Peer client = atHome(options);
        try (Stream stream = client.open(server.peerId(), SOON, ECHO)) {
            stream.write(new byte[] {7});
            stream.closeWrite();
            assertThat(stream.readAll(100)).containsExactly(7);
        }
        assertThat(world.runUntil(
                        () -> client.connections().stream()
                                .anyMatch(one -> one.remote().equals(server.peerId()) && !one.relayed()),
                        SOON))
                .isTrue();
    }

    @Test
    void they_share_a_document() {
        OpenDocument first = Documents.on(atHome()).open("list", "secret");
        first.edit(document -> document.text("text").insert(0, "Bread"));
        OpenDocument second = Documents.on(atHome()).open("list", "secret");
        assertThat(second.awaitSynced(Duration.ofSeconds(20))).isTrue();
        String text = second.withLock(document -> document.text("text").toString());
        assertThat(text).isEqualTo("Bread");
    }

    @Test
    void a_peer_that_uses_only_the_stream_relay_protocol_resolves_a_name_and_opens_no_tcp_port() {
        world.dns().address("seed.example", seedIp);
        Peer peer = atHome(options -> options.bootstrap("seed.example:9001"));
        assertThat(peer.awaitSrpLinks(1, SOON)).isTrue();
        assertThat(peer.addresses()).isEmpty();
        assertThat(seed.connections()).isEmpty();
    }

    @Test
    void a_peer_that_opts_out_does_not_listen_and_is_not_reachable() {
        Peer peer = atHome(options -> options.bootstrap(seedIp + ":9001").listenByDefault(false));
        assertThat(peer.awaitReachable(SOON)).isFalse();
        assertThat(peer.addresses()).isEmpty();
        assertThat(seed.awaitReachable(SOON)).isTrue();
    }

    @Test
    void opening_a_stream_ends_at_its_timeout() {
        Peer server = atHome();
        Peer client = atHome();
        assertThat(server.awaitReachable(SOON) && client.awaitReachable(SOON)).isTrue();
        Connection toSeed = client.connect(seed.peerId(), SOON);
        world.partition(List.of(List.of(client)));
        Duration timeout = Duration.ofSeconds(2);
        for (Runnable call : List.<Runnable>of(
                () -> toSeed.open(timeout, ECHO, "/echo/2"), () -> client.open(server.peerId(), timeout, ECHO))) {
            Duration before = world.elapsed();
            assertThatThrownBy(call::run).isInstanceOf(PeerException.class);
            assertThat(world.elapsed().minus(before)).isBetween(timeout, timeout.plusMillis(100));
        }
    }
}
