package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.quic.wire.TransportParameters;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuicMigrationTest {
    private static final Endpoint ELSEWHERE = Endpoint.parse("203.0.113.9:9");

    private final Network network = new Network().connect();
    private final QuicConnection client = network.client.connection;
    private final QuicConnection server = network.server.connection;

    private byte[] packet(String frames) {
        return Forger.packet(client, 0, Forger.hex(frames));
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1:5001, 1452", "203.0.113.9:9, 1200"})
    void a_download_survives_a_rebinding_and_only_a_new_ip_resets_the_path(String address, int datagramBytes) {
        Workload download = Workload.download(network, 1 << 20);
        network.runUntil(() -> download.receivedBytes > 300_000);
        network.client.address = Endpoint.parse(address);
        assertThat(network.runUntil(
                        () -> server.remoteAddress().equals(network.client.address) && server.paths.active.validated))
                .isLessThan(1100 * MS);
        assertThat(server.statistics().datagramBytes()).isEqualTo(datagramBytes);
        boolean reset = network.client.address.equals(ELSEWHERE);
        assertThat(server.statistics().rttNs() == 333 * MS).isEqualTo(reset);
        assertThat(server.statistics().windowBytes() == 12_000).isEqualTo(reset);
        assertThat(network.runUntil(() -> download.completed == 1)).isLessThan(SECOND);
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1:5001, false", "203.0.113.9:9, true"})
    void a_client_forgets_its_path_only_if_its_own_ip_changes(String address, boolean reset) {
        Workload upload = Workload.upload(network, 1 << 20);
        network.runUntil(() -> upload.receivedBytes > 300_000);
        Bytes id = client.paths.active.remoteId.bytes;
        network.client.address = Endpoint.parse(address);
        network.runUntil(() -> server.remoteAddress().equals(network.client.address));
        network.run(network.delayNs + MS);
        QuicConnection.Statistics path = client.statistics();
        assertThat(path.rttNs() == 333 * MS && path.windowBytes() == 12_000 && path.datagramBytes() == 1200)
                .isEqualTo(reset);
        assertThat(client.paths.active.remoteId.bytes.equals(id)).isNotEqualTo(reset);
        assertThat(network.runUntil(() -> upload.completed == 1)).isLessThan(SECOND);
    }

    @Test
    void each_deliberate_migration_uses_new_ids_in_both_directions() {
        Set<Bytes> ids = new HashSet<>();
        for (int port = 1; port <= 40; port++) {
            assertThat(ids.add(client.paths.active.remoteId.bytes) && ids.add(server.paths.active.remoteId.bytes))
                    .isTrue();
            assertThat(client.migrate()).isTrue();
            network.client.address = new Endpoint(ELSEWHERE.ip(), port);
            network.run(200 * MS);
            assertThat(server.remoteAddress()).isEqualTo(network.client.address);
        }
    }

    @Test
    void a_small_challenge_is_followed_by_a_full_one() {
        List<Network.Datagram> sent = new ArrayList<>();
        network.filter = datagram -> !datagram.to().equals(ELSEWHERE) || sent.add(datagram);
        network.client.address = ELSEWHERE;
        client.ping();
        network.run(60 * MS);
        assertThat(sent.get(0).bytes()).hasSizeLessThan(100);
        assertThat(sent.get(1).bytes()).hasSize(1200);
        assertThat(server.paths.active.isValidating()).isFalse();
    }

    @Test
    void a_spoofed_address_gets_three_times_its_bytes_and_is_abandoned() {
        Workload download = Workload.download(network, 100_000);
        List<Network.Datagram> sent = network.intercept();
        byte[] spoofed = packet("01" + "00".repeat(1000));
        network.server.receive(ELSEWHERE, spoofed);
        assertThat(server.remoteAddress()).isEqualTo(ELSEWHERE);
        network.run(4 * SECOND);
        assertThat(sent.stream()
                        .filter(datagram -> datagram.to().equals(ELSEWHERE))
                        .mapToInt(datagram -> datagram.bytes().length)
                        .sum())
                .isBetween(1200, 3 * spoofed.length);
        assertThat(server.remoteAddress()).isEqualTo(network.client.address);
        network.restore();
        network.runUntil(() -> download.completed == 1);
    }

    @Test
    void forwarded_packets_divert_the_connection_for_one_round_trip() {
        for (int port = 1; port < 100; port++) {
            network.server.receive(new Endpoint(ELSEWHERE.ip(), port), packet("01"));
        }
        assertThat(server.paths.all).hasSize(3);
        assertThat(network.runUntil(() -> server.remoteAddress().equals(network.client.address)))
                .isBetween(20 * MS, 21 * MS);
    }

    @Test
    void forged_reordered_and_probing_packets_move_nothing() {
        byte[] older = packet("01");
        network.server.receive(network.client.address, packet("01"));
        byte[] forged = packet("01");
        forged[20]++;
        List<Network.Datagram> sent = network.intercept();
        List.of(older, forged, packet("1a 0102030405060708"))
                .forEach(bytes -> network.server.receive(ELSEWHERE, bytes));
        network.run(SECOND);
        assertThat(server.remoteAddress()).isEqualTo(network.client.address);
        assertThat(sent).filteredOn(datagram -> datagram.to().equals(ELSEWHERE)).hasSize(1);
    }

    @Test
    void a_client_ignores_other_server_addresses_and_obeys_a_ban_on_migration() {
        network.client.receive(ELSEWHERE, Forger.packet(server, 0, Forger.hex("1d 00 00")));
        assertThat(client.closure()).isNull();
        client.paths.onParameters(
                new TransportParameters().set(TransportParameters.Opaque.DISABLE_ACTIVE_MIGRATION, Bytes.EMPTY));
        assertThat(client.migrate()).isFalse();
    }

    @Test
    void forwarded_packets_cannot_use_up_the_challenges_of_the_previous_path() {
        for (int round = 0; round < 5; round++) {
            for (int port = 1; port < 30; port++) {
                network.server.receive(new Endpoint(ELSEWHERE.ip(), port), packet("01"));
            }
            assertThat(network.runUntil(() -> server.remoteAddress().equals(network.client.address)))
                    .isBetween(20 * MS, 21 * MS);
        }
    }
}
