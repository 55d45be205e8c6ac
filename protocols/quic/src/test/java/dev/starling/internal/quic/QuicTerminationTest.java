package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.quic.crypto.AeadLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class QuicTerminationTest {
    @ParameterizedTest
    @CsvSource({"5000, 5000, 5100", "30, 150, 400"})
    void the_lower_idle_timeout_applies_but_lasts_three_probe_timeouts(long timeoutMs, long minMs, long maxMs) {
        Network network = new Network(
                new SplittableRandom(1),
                new QuicConfig().keepAlive(false),
                new QuicConfig().keepAlive(false).idleTimeoutNs(timeoutMs * MS));
        QuicConnection client = network.dial();
        assertThat(network.runUntil(() -> client.closure() != null)).isBetween(minMs * MS, maxMs * MS);
        network.client.assertClosed(Closure.Cause.IDLE_TIMEOUT, 0);
        network.client.assertEmpty();
    }

    @Test
    void keep_alives_preserve_only_a_live_connection() {
        Network network = new Network().connect();
        List<Network.Datagram> sent = new ArrayList<>();
        network.filter = sent::add;
        network.run(105 * SECOND);
        assertThat(sent).hasSize(12);
        network.intercept();
        network.run(30 * SECOND);
        network.client.assertClosed(Closure.Cause.IDLE_TIMEOUT, 0);
        network.server.assertClosed(Closure.Cause.IDLE_TIMEOUT, 0);
    }

    @Test
    void a_closing_peer_repeats_its_frame_ever_more_rarely_and_a_draining_peer_is_silent() {
        Network network = new Network().connect();
        List<Network.Datagram> sent = network.intercept();
        network.server.connection.close(9);
        for (int i = 0; i < 100; i++) {
            Forger.inject(network.client, network.server, Forger.hex("01"));
            network.run(0);
        }
        assertThat(sent).hasSize(7);
        sent.forEach(network::deliver);
        network.client.connection.ping();
        network.run(SECOND);
        assertThat(sent).hasSize(7);
        network.client.assertClosed(Closure.Cause.REMOTE_APPLICATION, 9);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_restarted_peer_is_noticed_after_one_round_trip(boolean serverRestarts) {
        Network network = new Network().connect();
        Node survivor = serverRestarts ? network.client : network.server;
        (serverRestarts ? network.server : network.client).restart();
        survivor.connection.ping();
        network.run(21 * MS);
        survivor.assertClosed(Closure.Cause.STATELESS_RESET, 0);
    }

    @Test
    void only_the_token_of_the_id_in_use_resets_a_connection() {
        Network network = new Network().connect();
        QuicConnection client = network.client.connection;
        byte[] retired = resetWithLongHeader(network);
        client.migrate();
        network.client.receive(network.server.address, retired);
        network.client.receive(Endpoint.parse("203.0.113.9:9"), resetWithLongHeader(network));
        assertThat(client.closure()).isNull();
        network.client.receive(network.server.address, resetWithLongHeader(network));
        network.client.assertClosed(Closure.Cause.STATELESS_RESET, 0);
    }

    private static byte[] resetWithLongHeader(Network network) {
        long id = ByteBuffer.wrap(network.client.connection.paths.active.remoteId.bytes.toArray())
                .getLong();
        return Bytes.concat(Forger.hex("c000000001"), network.server.endpoint.tokens.resetToken(id))
                .toArray();
    }

    @Test
    void a_live_connection_never_reveals_its_token() {
        Network network = new Network().connect();
        List<Network.Datagram> sent = network.intercept();
        byte[] forged = Arrays.copyOf(Forger.packet(network.client.connection, 0, Forger.hex("01")), 100);
        network.server.receive(network.client.address, forged);
        network.server.receive(Endpoint.parse("203.0.113.9:9"), forged);
        network.run(SECOND);
        assertThat(sent).isEmpty();
    }

    @Test
    void stateless_resets_shrink_and_have_a_rate_limit() {
        Network network = new Network();
        List<Integer> sizes = new ArrayList<>();
        network.filter = datagram -> sizes.add(datagram.bytes().length);
        byte[] unknown = Forger.hex("41".repeat(1200)).toArray();
        network.server.receive(network.client.address, unknown);
        network.run(MINUTE);
        assertThat(sizes).startsWith(42, 41).endsWith(28).doesNotHaveDuplicates();
        List<Network.Datagram> sent = network.intercept();
        for (int i = 0; i < 1000; i++) {
            network.server.receive(network.client.address, unknown);
        }
        assertThat(sent).hasSize(200);
    }

    @Test
    void key_updates_keep_a_transfer_below_the_confidentiality_limit() {
        Network network = new Network(new QuicConfig().aead(new AeadLimits(100, 300, 0)));
        network.bytesPerSecond = 300_000;
        Workload download = Workload.download(network.connect(), 1 << 20);
        network.runUntil(() -> download.completed == 1);
        assertThat(network.client.connection.statistics().keyUpdates()).isBetween(4L, 8L);
    }
}
