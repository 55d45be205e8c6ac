package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.reach.Connectivity;
import dev.starling.resumable.ResumableStreams;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A resumable stream leaves a path that half works, and stays on one that no other beats (docs/protocol/liveness.md). */
class HalfWorkingPathsTest {
    private static final String PROTOCOL = "/bulk/1";
    private static final int LINK_BYTES_PER_SECOND = 500_000;

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(ofMillis(40), ofMillis(40));
    private Peer server;
    private Peer client;
    private Stream stream;
    private long receivedBytes;

    @AfterEach
    void closeWorld() {
        world.crash(client);
        world.crash(server);
        Baseline.close(world);
    }

    private void connect(long bytesPerSecond) {
        world.bandwidth(8 * bytesPerSecond, (int) bytesPerSecond / 10);
        server = world.peer(options ->
                options.srp(false).listen("/ip4/0.0.0.0/udp/4001/quic-v1").listen("/ip4/0.0.0.0/tcp/4001"));
        client = world.nextNat(NatKind.PRC).peer(options -> options.srp(false));
        client.connect(server.addresses(), ofSeconds(10));
    }

    private void begin(boolean upload, long bytesPerSecond) {
        connect(bytesPerSecond);
        ResumableStreams.on(server).handle(PROTOCOL, ofHours(1), accepted -> transfer(accepted, !upload));
        stream = ResumableStreams.on(client)
                .open(client.connect(server.addresses(), ofSeconds(10)), PROTOCOL, ofHours(1));
        assertThat(isOnQuic()).isTrue();
        world.spawn(client, "transfer", () -> transfer(stream, upload));
    }

    private void transfer(Stream end, boolean sends) {
        while (true) {
            if (sends) {
                end.write(new byte[10_000]);
            } else {
                end.readExactly(1000);
                receivedBytes += 1000;
            }
        }
    }

    private boolean isOnQuic() {
        return stream.connection().remoteAddress().has(MultiaddrProtocol.QUIC_V1);
    }

    private long rateDuring(Duration time) {
        long before = receivedBytes;
        world.run(time);
        return (receivedBytes - before) / time.toSeconds();
    }

    private long counted(String name) {
        return client.status().counters().getOrDefault("host." + name, 0L)
                + server.status().counters().getOrDefault("host." + name, 0L);
    }

    private static Rule udpFault(String name) {
        return switch (name) {
            case "size limit" -> Rule.dropLargerThan(1100);
            case "policer" -> Rule.throttle(32_000, 16_000, Duration.ZERO);
            case "mild policer" -> Rule.throttle(100_000, 64_000, Duration.ZERO);
            case "shaper" -> Rule.throttle(50_000, 1500, ofMillis(500));
            default -> Rule.always(Rule.Verdict.DROP);
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"size limit", "policer"})
    @Tag("large")
    void a_download_moves_to_tcp(String fault) {
        a_stream_moves_to_tcp_within_ten_seconds_and_the_host_says_why(fault, /* upload= */ false);
    }

    @ParameterizedTest
    @CsvSource({"size limit, true", "policer, true", "mild policer, false", "shaper, true", "block, false"})
    @Tag("slow")
    void a_stream_moves_to_tcp_within_ten_seconds_and_the_host_says_why(String fault, boolean upload) {
        begin(upload, LINK_BYTES_PER_SECOND);
        world.run(ofSeconds(5));
        world.host(client).impairUdp(udpFault(fault), ofHours(1));
        assertThat(world.runUntil(() -> !isOnQuic(), ofSeconds(10))).isTrue();
        world.run(ofSeconds(2));
        assertThat(rateDuring(ofSeconds(4))).isGreaterThan(LINK_BYTES_PER_SECOND * 2 / 3);
        assertThat(Connectivity.whyPreferred(stream.connection()))
                .get()
                .asString()
                .contains("the QUIC connection");
        assertThat(counted("path-left-silent") + counted("path-left-stalled") + counted("path-left-slow"))
                .isPositive();
    }

    /** The fault begins at different points of a measurement, after TCP has lost a trial against the full rate. */
    @ParameterizedTest
    @ValueSource(ints = {8000, 8200, 8400, 8600, 8800, 9000, 9200, 9400, 9600, 9800})
    @Tag("slow")
    void a_stream_moves_to_tcp_within_ten_seconds_if_udp_keeps_a_quarter_of_the_link(int faultMs) {
        begin(/* upload= */ false, 1_200_000);
        world.run(ofMillis(faultMs));
        world.host(client).impairUdp(Rule.throttle(300_000, 64_000, Duration.ZERO), ofHours(1));
        assertThat(world.runUntil(() -> !isOnQuic(), ofSeconds(10))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("large")
    void a_stream_regains_its_rate_within_ten_seconds_if_batches_vanish(boolean upload) {
        begin(upload, LINK_BYTES_PER_SECOND);
        world.run(ofSeconds(2));
        Peer sender = upload ? client : server;
        world.host(sender).dropUdpBatches(ofHours(1));
        world.run(ofSeconds(10));
        assertThat(rateDuring(ofSeconds(2))).isGreaterThan(LINK_BYTES_PER_SECOND * 2 / 3);
        assertThat(sender.status().counters().getOrDefault("links.quic-packets-lost", 0L))
                .isPositive();
        assertThat(counted("way-lost")).isZero();
    }

    /** The server is not behind a NAT, so it does not probe, and sees only that its data is not acknowledged. */
    @ParameterizedTest
    @ValueSource(ints = {2500, 4000})
    @Tag("large")
    void a_short_outage_does_not_make_tcp_win_a_trial(int outageMs) {
        connect(LINK_BYTES_PER_SECOND);
        server.handle(PROTOCOL, accepted -> transfer(accepted, /* sends= */ true));
        world.spawn(client, "transfer", () -> transfer(client.open(server.peerId(), PROTOCOL), /* sends= */ false));
        world.run(ofSeconds(1));
        world.host(client).disconnect(ofMillis(outageMs));
        world.run(ofSeconds(11));
        assertThat(rateDuring(ofSeconds(1))).isGreaterThan(LINK_BYTES_PER_SECOND / 2);
        assertThat(counted("path-left-slow") + counted("path-left-stalled")).isZero();
    }

    @Test
    void the_counters_of_a_connection_show_its_probes_while_all_packets_vanish() {
        connect(LINK_BYTES_PER_SECOND);
        server.handle(PROTOCOL, accepted -> transfer(accepted, /* sends= */ true));
        world.spawn(client, "transfer", () -> transfer(client.open(server.peerId(), PROTOCOL), /* sends= */ false));
        world.run(ofSeconds(1));
        Connection sending = server.connections().getFirst();
        world.host(client).disconnect(ofHours(1));
        world.run(ofSeconds(1));
        long sent = sending.counters().get("packets-sent");

        world.run(ofSeconds(5));

        assertThat(sending.counters().get("packets-sent")).isGreaterThan(sent);
    }

    /** TCP would win a trial of the upload alone, but a move takes the download along. */
    @Test
    @Tag("large")
    void a_slow_upload_does_not_move_a_faster_download_to_tcp() {
        begin(/* upload= */ false, LINK_BYTES_PER_SECOND);
        int site = SimulatorAccess.node(world, client).site();
        Rule policer = Rule.throttle(60_000, 16_000, Duration.ZERO);
        Rule uplink = packet ->
                packet.fromSite() == site && packet.data().length > 500 ? policer.judge(packet) : Rule.Verdict.PASS;
        world.host(client).impairUdp(uplink, ofHours(1));
        server.handle("/upload/1", accepted -> transfer(accepted, /* sends= */ false));
        world.spawn(client, "upload", () -> transfer(client.open(server.peerId(), "/upload/1"), /* sends= */ true));

        world.run(ofSeconds(10));

        assertThat(counted("path-trial-lost")).isPositive();
        assertThat(counted("path-left-slow")).isZero();
        assertThat(isOnQuic()).isTrue();
    }

    @Test
    void a_paused_reader_beside_a_steady_stream_causes_no_trial() {
        connect(LINK_BYTES_PER_SECOND);
        server.handle("/paused/1", accepted -> transfer(accepted, /* sends= */ true));
        server.handle(PROTOCOL, accepted -> {
            while (true) {
                accepted.write(new byte[1000]);
                world.sleep(ofMillis(30));
            }
        });
        stream = client.open(server.peerId(), "/paused/1");
        stream.readExactly(1);
        world.spawn(client, "transfer", () -> transfer(client.open(server.peerId(), PROTOCOL), /* sends= */ false));
        assertThat(rateDuring(ofSeconds(8))).isGreaterThan(20_000);
        assertThat(counted("path-alternative-dialed")).isZero();
    }

    @Test
    @Tag("large")
    void a_fast_stream_stays_on_quic_under_loss() {
        world.loss(0.01);
        begin(/* upload= */ false, 12_500_000);
        assertThat(rateDuring(ofSeconds(3))).isGreaterThan(6_000_000);
        assertThat(isOnQuic()).isTrue();
        assertThat(client.connections()).hasSize(1);
    }

    @Test
    @Tag("slow")
    void a_link_that_slows_down_behind_a_deep_queue_loses_no_connection_and_causes_few_dials() {
        begin(/* upload= */ false, LINK_BYTES_PER_SECOND);
        world.run(ofSeconds(5));
        world.host(client).impair(Rule.throttle(50_000, 1500, ofSeconds(3)), ofHours(1));
        assertThat(rateDuring(ofSeconds(60))).isGreaterThan(25_000);
        assertThat(counted("way-lost")).isZero();
        assertThat(counted("path-alternative-dialed")).isLessThanOrEqualTo(4);
    }

    @Test
    @Tag("slow")
    void a_stream_returns_to_quic_if_tcp_is_slower() {
        world.loss(0.01);
        begin(/* upload= */ false, 2 * LINK_BYTES_PER_SECOND);
        world.run(ofSeconds(3));
        world.host(client).impairUdp(udpFault("block"), ofSeconds(4));
        world.run(ofSeconds(4));
        assertThat(isOnQuic()).isFalse();
        assertThat(world.runUntil(this::isOnQuic, ofSeconds(15))).isTrue();
        assertThat(rateDuring(ofSeconds(4))).isGreaterThan(LINK_BYTES_PER_SECOND);
    }

    /** The seed observes only TCP, so the hole punch that it assists uses TCP. */
    @Test
    @Tag("slow")
    void two_homes_that_have_met_over_tcp_move_to_quic_under_loss() {
        world.loss(0.02).bandwidth(16 * LINK_BYTES_PER_SECOND, 100_000);
        beginBetweenHomes(NatKind.PRC, address -> address.has(MultiaddrProtocol.TCP));
        assertThat(isOnQuic()).isFalse();
        assertThat(world.runUntil(this::isOnQuic, ofSeconds(10))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"PRC, policer", "PRC, size limit", "SYM, policer", "SYM, size limit"})
    @Tag("slow")
    void a_stream_between_two_homes_leaves_quic_within_ten_seconds(NatKind nat, String fault) {
        world.bandwidth(8 * LINK_BYTES_PER_SECOND, 50_000);
        beginBetweenHomes(nat, address -> true);
        world.run(ofSeconds(5));
        assertThat(isOnQuic()).isTrue();
        world.host(client).impairUdp(udpFault(fault), ofHours(1));
        world.run(ofSeconds(10));
        assertThat(rateDuring(ofSeconds(4))).isGreaterThan(LINK_BYTES_PER_SECOND / 2);
    }

    private void beginBetweenHomes(NatKind serverNat, Predicate<Multiaddr> bootstrap) {
        List<Multiaddr> seed = Seed.start(world).peer().addresses().stream()
                .filter(address -> address.components().size() == (address.has(MultiaddrProtocol.QUIC_V1) ? 4 : 3))
                .filter(bootstrap)
                .toList();
        Consumer<PeerOptions> home = options -> seed.forEach(address -> options.bootstrap(address.toString()));
        server = world.nextNat(serverNat).peer(home);
        client = world.nextNat(NatKind.PRC).peer(home);
        ResumableStreams.on(server).handle(PROTOCOL, ofHours(1), accepted -> transfer(accepted, /* sends= */ true));
        world.run(ofSeconds(10));
        Connection first = client.connect(server.peerId(), ofSeconds(10));
        stream = ResumableStreams.on(client).open(first, PROTOCOL, ofHours(1));
        assertThat(world.runUntil(() -> !stream.connection().relayed(), ofSeconds(10)))
                .isTrue();
        world.spawn(client, "transfer", () -> transfer(stream, /* sends= */ false));
    }
}
