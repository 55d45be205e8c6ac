package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.RelayLimits;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The caller's timeout is the only deadline: no inner time limit ends an operation before it. */
class CallerTimeoutTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String ECHO = "/echo/1.0.0";

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer seed = world.peer(options -> options.srp(false)
            .listen("/ip4/0.0.0.0/tcp/9001")
            .listen("/ip4/0.0.0.0/udp/9001/quic-v1")
            .protocol(new RelayService(RelayLimits.DEFAULT)));
    private final Multiaddr seedAddress = seed.addresses().getFirst();

    @AfterEach
    void close() {
        world.close();
    }

    private Peer behindNat() {
        return world.nextNat(NatKind.PRC).peer(options -> options.srp(false).bootstrap(seedAddress.toString()));
    }

    private Peer reachable() {
        Peer peer = behindNat();
        assertThat(peer.awaitReachable(TIMEOUT)).isTrue();
        return peer;
    }

    private Peer unconnected() {
        return world.peer(options -> options.srp(false));
    }

    private void cutOff(Peer peer, int seconds) {
        world.partition(List.of(List.of(peer)));
        world.at(world.elapsed().plusSeconds(seconds), world::heal);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 35, 95})
    void a_peer_is_found_by_its_id_when_the_network_comes_up_late(int seconds) {
        Peer server = reachable();
        Peer client = behindNat();
        cutOff(client, seconds);

        assertThat(client.connect(server.peerId(), TIMEOUT).remote()).isEqualTo(server.peerId());
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 35, 70})
    void a_peer_is_found_by_its_id_when_the_connection_to_the_relay_falls_silent(int seconds) {
        Peer server = reachable();
        Peer client = reachable();
        cutOff(client, seconds);

        assertThat(client.connect(server.peerId(), TIMEOUT).remote()).isEqualTo(server.peerId());
    }

    @Test
    void a_caller_without_a_network_waits_for_its_timeout_and_learns_that_its_own_side_failed() {
        Peer server = reachable();
        Peer client = behindNat();
        cutOff(client, 1000);
        Duration start = world.elapsed();

        assertThatThrownBy(() -> Ticket.of(server).connect(client, TIMEOUT))
                .hasMessageContaining("because no bootstrap peer is connected")
                .hasMessageNotContaining("same relay");
        assertThat(world.elapsed().minus(start)).isBetween(TIMEOUT, TIMEOUT.plusSeconds(1));
    }

    @Test
    void a_silent_relay_gives_a_short_error_that_does_not_recommend_a_relay() {
        Peer server = reachable();
        Peer client = reachable();
        cutOff(client, 1000);

        assertThatThrownBy(() -> client.connect(server.peerId(), Duration.ofSeconds(10)))
                .message()
                .contains("neither directly nor through the relay")
                .hasSizeLessThan(250);
    }

    @Test
    void a_peer_that_the_relay_does_not_know_is_reported_once_it_has_had_time_to_register() {
        Peer client = behindNat();

        assertThatThrownBy(() -> client.connect(world.newIdentity().peerId(), TIMEOUT))
                .hasMessageContaining("no-reservation");
        assertThat(world.elapsed()).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(13));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500, 3000, 8000})
    void a_first_call_waits_for_a_peer_that_is_still_registering(int lateMs) {
        Peer client = reachable();
        Identity server = world.newIdentity();
        Duration start = world.elapsed().plusMillis(lateMs);
        world.at(
                start,
                () -> world.nextNat(NatKind.PRC)
                        .peer(server, options -> options.srp(false).bootstrap(seedAddress.toString())));
        assertThat(client.connect(server.peerId(), TIMEOUT).remote()).isEqualTo(server.peerId());
        assertThat(world.elapsed().minus(start)).isLessThan(Duration.ofSeconds(4));
    }

    @ParameterizedTest
    @ValueSource(ints = {900, 1100, 1200, 2300, 5000})
    void a_timeout_during_the_wait_for_a_registration_keeps_the_cause(int timeoutMs) {
        Peer client = reachable();
        assertThatThrownBy(() -> client.connect(world.newIdentity().peerId(), Duration.ofMillis(timeoutMs)))
                .isInstanceOfSatisfying(
                        PeerException.class,
                        failure -> assertThat(failure.subcode()).contains("no-reservation"));
    }

    @ParameterizedTest
    @CsvSource({"0, 12", "100, 12", "200, 12", "300, 12", "400, 4", "500, 4"})
    void an_outage_at_any_step_of_a_dial_only_delays_the_connection_and_its_identify(int startMs, int seconds) {
        for (Multiaddr address : seed.addresses()) {
            Peer client = unconnected();
            world.at(world.elapsed().plusMillis(startMs), () -> cutOff(client, seconds));

            assertThat(client.connect(address, TIMEOUT).identified().await(TIMEOUT))
                    .isPresent();
            world.run(Duration.ofSeconds(15));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {ECHO, "/echo/2.0.0 " + ECHO})
    void a_stream_survives_an_outage_during_its_negotiation(String protocols) {
        seed.handle(ECHO, stream -> stream.write(stream.readExactly(1)));
        Peer client = unconnected();
        Connection connection = client.connect(seedAddress);
        connection.identified().await(TIMEOUT);
        cutOff(client, 12);

        try (Stream stream = connection.open(TIMEOUT, protocols.split(" "))) {
            stream.timeout(TIMEOUT);
            stream.write(new byte[] {42});
            assertThat(stream.readExactly(1)).containsExactly(42);
        }
    }

    @Test
    void a_name_is_looked_up_again_while_the_name_servers_are_silent() {
        world.dns()
                .address("seed.example", seedAddress.endpoint().orElseThrow().ip())
                .latency(Duration.ofHours(1));
        world.at(Duration.ofSeconds(40), () -> world.dns().latency(Duration.ofMillis(20)));

        assertThat(unconnected()
                        .connect(Multiaddr.parse("/dns4/seed.example/tcp/9001"), TIMEOUT)
                        .remote())
                .isEqualTo(seed.peerId());
    }

    @Test
    void a_bootstrap_name_that_does_not_resolve_is_not_blamed_on_the_firewall() {
        world.dns().dropQueries("seed.example");
        Peer client = world.peer(options -> options.srp(false).bootstrap("seed.example:9001"));

        assertThatThrownBy(() -> client.connect(seed.peerId(), TIMEOUT))
                .hasMessageContaining("DNS settings")
                .hasMessageNotContaining("outbound");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_dht_query_is_repeated_until_a_node_responds(boolean joinedBefore) {
        Dht.on(seed, DhtOptions.anyLocalDht().mode(DhtOptions.Mode.SERVER));
        Peer client = behindNat();
        Dht dht = Dht.on(client, DhtOptions.anyLocalDht().mode(DhtOptions.Mode.CLIENT));
        if (joinedBefore) {
            assertThat(dht.awaitRoutingTableSize(1, TIMEOUT)).isTrue();
        }
        cutOff(client, 25);

        assertThatThrownBy(() -> dht.findAddresses(world.newIdentity().peerId()).await(TIMEOUT))
                .hasMessageContaining("none of the 1 queried peers knows");
        assertThat(world.elapsed()).isBetween(Duration.ofSeconds(25), Duration.ofSeconds(60));
    }

    @Test
    void a_refused_address_does_not_end_the_wait_for_a_silent_relay() {
        Peer server = reachable();
        Peer other = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        Multiaddr stale = Multiaddr.parse("/ip4/"
                + other.addresses().getFirst().endpoint().orElseThrow().ip() + "/tcp/4002/p2p/" + server.peerId());
        Multiaddr circuit = Multiaddr.parse(seedAddress + "/p2p-circuit/p2p/" + server.peerId());
        Peer client = unconnected();
        world.partition(List.of(List.of(client, other)));
        world.at(world.elapsed().plusSeconds(25), world::heal);

        assertThat(client.connect(List.of(stale, circuit), TIMEOUT).relayed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 35, 70})
    void a_peer_is_reached_when_its_own_network_returns(int seconds) {
        Peer server = reachable();
        Peer client = reachable();
        cutOff(server, seconds);

        assertThat(client.connect(server.peerId(), TIMEOUT).remote()).isEqualTo(server.peerId());
    }

    @Test
    void a_name_server_that_is_always_slower_than_one_resolution_still_serves() {
        world.dns()
                .txtRecords("_dnsaddr.example", "dnsaddr=/dns4/seed.example/tcp/9001")
                .address("seed.example", seedAddress.endpoint().orElseThrow().ip())
                .latency(Duration.ofSeconds(20));

        assertThat(unconnected()
                        .connect(Multiaddr.parse("/dnsaddr/example"), TIMEOUT)
                        .remote())
                .isEqualTo(seed.peerId());
    }

    @ParameterizedTest
    @ValueSource(ints = {1200, 2000})
    void a_dht_node_whose_dial_always_takes_more_than_five_seconds_is_reached(int latencyMs) {
        Dht.on(seed, DhtOptions.anyLocalDht().mode(DhtOptions.Mode.SERVER));
        Peer other = world.peer(
                options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").bootstrap(seedAddress.toString()));
        Dht.on(other, DhtOptions.anyLocalDht().mode(DhtOptions.Mode.SERVER));
        world.run(Duration.ofSeconds(10));
        world.latency(Duration.ofMillis(latencyMs), Duration.ofMillis(latencyMs));
        Peer client = unconnected();
        Dht dht = Dht.on(client, DhtOptions.anyLocalDht().mode(DhtOptions.Mode.CLIENT));
        client.connect(seed.addresses(), TIMEOUT);

        assertThat(dht.awaitRoutingTableSize(2, TIMEOUT)).isTrue();
    }
}
