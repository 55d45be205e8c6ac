package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.quic.wire.FrameType;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The memory that counts towards a budget, and the connection that is evicted when it is used up. */
final class QuicBudgetTest {
    private static final int BUDGET_BYTES = 512 << 10;

    private final Network network = new Network().serverBudget(BUDGET_BYTES);
    private final Node server = network.server;
    private final MemoryBudget budget = server.endpoint.budget;

    @Test
    void unsent_data_evicts_the_largest_holder_even_on_another_endpoint() {
        Node client = network.client;
        client.endpoint = new QuicEndpoint(new QuicConfig(), budget, Bytes.utf8("key"), client, network.random);
        network.connect().intercept();
        server.connection.openStream(9).out.write(ByteBuffer.allocate(200_000));
        server.connection.openStream(9).out.write(ByteBuffer.allocate(200_000));
        network.run(0);
        assertThat(server.connection.closure()).isNull();
        client.connection.openStream(9).out.write(ByteBuffer.allocate(200_000));
        network.run(0);
        server.assertClosed(Closure.Cause.LOCAL_ERROR, 0x01);
        assertThat(server.counters).containsEntry(QuicCounter.EVICTIONS, 1);
        assertThat(client.connection.closure()).isNull();
        assertThat(budget.usedBytes()).isBetween(200_000L, 230_000L);
        network.run(MINUTE);
        server.assertEmpty();
    }

    @Test
    void the_records_of_unacknowledged_packets_cause_an_eviction() {
        network.serverBudget(40_000).connect().intercept();
        for (int i = 0; i < 250; i++) {
            server.connection.ping();
            network.run(MS);
        }
        assertThat(server.counters).containsEntry(QuicCounter.EVICTIONS, 1);
        assertThat(server.endpoint.budget.usedBytes()).isZero();
    }

    @Test
    void the_records_of_a_burst_are_released_although_light_traffic_continues() {
        network.serverBudget(16 << 20).connect();
        Workload download = Workload.download(network, 3 << 20);
        network.runUntil(() -> download.completed == 1);
        for (int i = 0; i < 10; i++) {
            server.connection.ping();
            network.run(300 * MS);
        }
        assertThat(server.endpoint.budget.usedBytes()).isLessThan(8 << 10);
    }

    @Test
    void streams_without_data_cause_an_eviction() {
        network.serverBudget(100_000).connect();
        Forger.inject(network.client, server, Forger.frame(FrameType.STREAM, 4 * 255));
        network.run(0);
        assertThat(server.counters).containsEntry(QuicCounter.EVICTIONS, 1);
    }

    @Test
    void a_discarded_connection_frees_its_memory_at_once_and_still_reports_its_unsent_data() {
        network.connect().intercept();
        server.connection.openStream(9).out.write(ByteBuffer.allocate(200_000));
        server.connection.discard();
        assertThat(budget.usedBytes()).isZero();
        assertThat(server.connection.unsentBytes()).isEqualTo(200_000);
        network.run(MINUTE);
        assertThat(budget.discarded).isZero();
    }

    @Test
    void a_connection_skips_its_closing_period_if_too_many_others_are_in_theirs() {
        network.connect();
        budget.discarded = 256;
        server.connection.discard();
        network.run(MS);
        server.assertEmpty();
        network.run(20 * MS);
        network.client.assertClosed(Closure.Cause.REMOTE_APPLICATION, 0);
    }

    @Test
    void the_unsent_data_of_one_connection_leaves_another_its_share() {
        network.serverBudget(16 << 20).connect();
        server.endpoint.budget.sendPool.openAccount().setOverhead(9 << 20);
        Workload download = Workload.download(network, 3 << 20);
        assertThat(network.runUntil(() -> download.completed == 1)).isLessThan(700 * MS);
    }
}
