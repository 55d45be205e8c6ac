package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The addresses and connection IDs that a client cannot impose on a server. */
final class QuicAddressesTest {
    private static final Bytes ID = Forger.hex("0102030405060708");
    private static final byte[] INITIAL = Forger.clientInitial(ID, ID, Forger.hex("01"), 1200);

    private final Network network = new Network();
    private final Node server = network.server;

    @Test
    void a_server_responds_from_the_dialed_address_and_a_client_leaves_its_source_to_the_system() {
        network.connect();
        IpAddress other = IpAddress.parse("198.51.100.2");
        byte[] copied = Forger.packet(network.client.connection, 0, Forger.hex("01"));
        server.endpoint.receive(network.client.address, other, copied, 0, copied.length, network.env());
        network.run(SECOND);
        assertThat(server.sources).containsExactly(Optional.of(server.address.ip()));
        assertThat(network.client.sources).containsExactly(Optional.empty());

        server.sources.clear();
        byte[] unknown = Forger.hex("40" + "ab".repeat(60)).toArray();
        server.endpoint.receive(network.client.address, other, unknown, 0, unknown.length, network.env());
        assertThat(server.sources).containsExactly(Optional.of(other));
    }

    @Test
    void source_port_zero_gets_no_response() {
        List<Network.Datagram> sent = network.intercept();
        server.receive(new Endpoint(network.client.address.ip(), 0), INITIAL);
        network.run(SECOND);
        assertThat(sent).isEmpty();
        server.assertEmpty();
    }

    @Test
    void an_ipv6_prefix_has_eight_unvalidated_handshakes_whose_ids_the_server_chooses() {
        for (int host = 1; host < 100; host++) {
            server.receive(new Endpoint(IpAddress.parse("2001:db8::" + host), 4001), INITIAL);
        }
        assertThat(server.endpoint.connections())
                .map(connection -> connection.localIds.first)
                .hasSize(8)
                .doesNotHaveDuplicates()
                .doesNotContain(ID);
    }

    @Test
    void a_longer_id_does_not_reach_the_connection_of_the_previous_packet() {
        network.connect();
        Forger.inject(network.client, server, Forger.hex("01"));
        String id = network.client.connection.paths.active.remoteId.bytes.hex();
        server.receive(
                network.client.address,
                Forger.hex("e0 00000001 10" + id + id + "00 14" + "ff".repeat(20))
                        .toArray());
        assertThat(server.counters).containsEntry(QuicCounter.DROPPED_UNKNOWN_CONNECTION, 1);
    }

    @Test
    void a_handshake_cannot_be_completed_from_another_address() {
        network.dial();
        network.run(15 * MS);
        List<Network.Datagram> lastFlight = network.intercept();
        network.run(10 * MS);
        assertThat(lastFlight).isNotEmpty();
        lastFlight.forEach(datagram -> server.receive(Endpoint.parse("203.0.113.9:9"), datagram.bytes()));
        network.run(31 * SECOND);
        assertThat(server.connection).isNull();
        server.assertEmpty();
    }

    @Test
    void a_path_below_1200_bytes_is_not_used() {
        network.mtu = 1199;
        network.dial();
        network.run(11 * SECOND);
        network.client.assertClosed(Closure.Cause.HANDSHAKE_TIMEOUT, 0);
    }

    @Test
    void the_server_reaches_an_idle_client_at_its_new_address_after_an_outage() {
        network.connect().client.address = Endpoint.parse("203.0.113.9:9");
        network.client.connection.ping();
        network.run(200 * MS);
        network.intercept();
        network.run(5 * SECOND);
        network.restore();
        Workload download = Workload.download(network, 50_000);
        assertThat(network.runUntil(() -> download.completed == 1)).isLessThan(SECOND);
        assertThat(server.counters).containsEntry(QuicCounter.MIGRATIONS, 1);
    }
}
