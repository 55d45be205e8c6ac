package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.quic.stream.StreamLimits;
import dev.starling.internal.quic.wire.FrameType;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** An authenticated peer tries to exhaust the memory of the server (RFC 9000 §21.6 to §21.9). */
final class QuicLimitsTest {
    private final Network network = new Network().serverBudget(1 << 20).connect();
    private final Node server = network.server;

    private void toServer(Bytes... frames) {
        Forger.inject(network.client, server, Bytes.concat(frames));
        network.run(0);
    }

    @Test
    void the_gaps_in_stream_data_are_limited() {
        network.intercept();
        for (int offset = 1; offset < 16_400; offset += 2) {
            toServer(Forger.frame(0x0c, 0, offset, 0));
        }
        server.assertClosed(Closure.Cause.LOCAL_ERROR, 0x01);
        assertThat(server.endpoint.budget.receivePool.usedBytes()).isLessThan(32 << 10);
    }

    @Test
    void crypto_data_may_be_out_of_order_within_limits() {
        toServer(Forger.frame(FrameType.CRYPTO, 16_000, 1, 0));
        assertThat(server.connection.closure()).isNull();
        for (int offset = 1; offset < 300; offset += 2) {
            toServer(Forger.frame(FrameType.CRYPTO, offset, 1, 0));
        }
        server.assertClosed(Closure.Cause.LOCAL_ERROR, 0x0d);
    }

    @Test
    void the_connection_that_fills_the_receive_buffers_is_evicted() {
        QuicConnection modest = server.connection;
        toServer(Forger.frame(0x08, 0, 9));
        network.connect();
        for (int stream = 0; stream < 200; stream++) {
            toServer(Forger.frame(0x0c, 4 * stream, 50_000, 0));
            assertThat(server.endpoint.budget.receivePool.usedBytes()).isLessThanOrEqualTo(1 << 20);
        }
        server.assertClosed(Closure.Cause.LOCAL_ERROR, 0x01);
        assertThat(modest.pollStream().in.read().get()).isEqualTo((byte) 9);
    }

    @Test
    void unacknowledged_retirements_are_limited() {
        network.intercept();
        for (int sequence = 5; sequence < 50; sequence++) {
            toServer(
                    Forger.frame(FrameType.NEW_CONNECTION_ID, sequence, sequence, 1, sequence),
                    Bytes.wrap(new byte[16]));
        }
        server.assertClosed(Closure.Cause.LOCAL_ERROR, 0x09);
    }

    @Test
    void retiring_connection_ids_accumulates_nothing() {
        network.intercept();
        int routes = server.endpoint.routes.size();
        for (int sequence = 1; sequence < 100; sequence++) {
            toServer(Forger.frame(FrameType.RETIRE_CONNECTION_ID, sequence));
        }
        assertThat(server.connection.closure()).isNull();
        assertThat(server.endpoint.routes.size()).isEqualTo(routes);
    }

    @Test
    void a_flood_of_challenges_gets_few_responses() {
        List<Network.Datagram> sent = network.intercept();
        for (int i = 0; i < 200; i++) {
            toServer(Forger.hex("1a 0102030405060708"));
        }
        assertThat(sent).filteredOn(datagram -> datagram.bytes().length == 1200).hasSize(20);
    }

    @Test
    void unread_datagrams_are_limited() {
        toServer(Forger.hex("3100".repeat(300)));
        assertThat(server.counters).containsEntry(QuicCounter.DROPPED_DATAGRAM_FRAME, 44);
    }

    @Test
    void reset_streams_count_until_the_application_closes_them() {
        QuicConnection client = network.client.connection;
        for (int i = 0; i < 256; i++) {
            client.openStream(1000).close(0);
        }
        network.run(SECOND);
        assertThat(client.openStream(1000)).isNull();
        server.connection.pollStream().close(0);
        network.run(SECOND);
        assertThat(client.openStream(1000)).isNotNull();
        assertThat(client.openStream(1000)).isNull();
    }

    @Test
    void a_sender_retains_little_more_than_its_budget() {
        Network fat = new Network(
                        new SplittableRandom(1),
                        new QuicConfig().streams(new StreamLimits(1, 1 << 30, 1 << 30, 1)),
                        new QuicConfig())
                .serverBudget(800_000);
        fat.delayNs = 100 * MS;
        Workload download = Workload.download(fat.connect(), 3 << 20);
        fat.runUntil(() -> download.completed == 1 || fat.server.endpoint.budget.sendPool.usedBytes() > 700_000);
        assertThat(download.completed).isOne();
    }

    @Test
    void crypto_data_is_reassembled_from_reverse_order() {
        // A ticket of 4,995 bytes precedes a KeyUpdate, whose rejection shows that both have been read.
        Bytes data = Forger.hex("0400137f 0000000000000000 00 1372" + "aa".repeat(4978) + "0000 18000001 00");
        for (int offset = 4500; offset >= 0; offset -= 500) {
            assertThat(network.client.connection.closure()).isNull();
            Bytes header = Forger.frame(FrameType.CRYPTO, offset, 500);
            Forger.inject(server, network.client, Bytes.concat(header, data.slice(offset, offset + 500)));
        }
        network.client.assertClosed(Closure.Cause.LOCAL_ERROR, 0x10a);
    }
}
