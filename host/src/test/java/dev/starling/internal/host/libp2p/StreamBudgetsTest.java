package dev.starling.internal.host.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.ResourceLimits;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StreamBudgetsTest {
    private static final int BYTES = 250_000;
    private final MemoryNet net = new MemoryNet();

    @AfterEach
    void close() {
        net.close();
        assertThat(net.failures()).isEmpty();
    }

    private Connection connect(UnaryOperator<PeerOptions> client) {
        return connect(net.host(2, client), 1);
    }

    private Connection connect(Libp2pHost client, int serverNumber) {
        Libp2pHost server = net.host(serverNumber);
        server.handle("/source", stream -> stream.write(new byte[BYTES]));
        return client.connect(Optional.empty(), server.addresses(), false, Duration.ofSeconds(30));
    }

    private void assertTheOldestStalledReaderMakesRoom(Connection connection) {
        Stream oldest = connection.open("/source");
        Eventually.holds(() -> net.budgets.get(HeapBudgets.Use.BACKLOGS).usedBytes() > BYTES - 16_384);
        for (int i = 0; i < 12; i++) {
            connection.open("/source").readExactly(1);
            try (Stream active = connection.open("/source")) {
                assertThat(active.readAll(BYTES)).hasSize(BYTES);
            }
        }
        assertThatThrownBy(() -> oldest.readAll(BYTES))
                .as("an error, although its FIN has arrived")
                .hasMessageContaining("memory limit");
    }

    @Test
    void a_small_heap_resets_stalled_readers_and_serves_active_ones() {
        net.budgets = new HeapBudgets(4 << 20);
        assertTheOldestStalledReaderMakesRoom(connect(options -> options));

        net.close();
        for (HeapBudgets.Use use : HeapBudgets.Use.values()) {
            assertThat(net.budgets.get(use).usedBytes()).as("%s", use).isZero();
        }
    }

    @Test
    void a_connection_at_its_memory_limit_does_the_same() {
        assertTheOldestStalledReaderMakesRoom(connect(
                options -> options.resources(limits -> limits.connection(new ResourceLimits.Limit(
                        limits.connection().connections(), limits.connection().streams(), 3 << 19)))));
    }

    @Test
    void a_writer_continues_when_the_budget_for_buffers_is_exhausted() {
        net.budgets.get(HeapBudgets.Use.BUFFERS).lease().resize(net.budgets.limitBytes(HeapBudgets.Use.BUFFERS));

        assertThat(connect(options -> options).open("/source").readAll(BYTES)).hasSize(BYTES);
    }

    @Test
    void a_host_at_its_memory_limit_resets_the_stalled_reader_of_another_peer() {
        Libp2pHost client = net.host(
                2,
                options -> options.resources(limits -> limits.system(new ResourceLimits.Limit(
                        limits.system().connections(), limits.system().streams(), 1 << 20))));
        Connection stalled = connect(client, 1);
        Connection healthy = connect(client, 3);
        Stream oldest = openUnread(stalled);
        for (int i = 0; i < 3; i++) {
            openUnread(stalled);
        }

        assertThat(healthy.open("/source").readAll(BYTES)).hasSize(BYTES);
        assertThatThrownBy(() -> oldest.readAll(BYTES)).hasMessageContaining("memory limit");
    }

    @Test
    void many_stalled_short_messages_do_not_reset_an_active_stream() {
        Libp2pHost client = net.host(
                2,
                options -> options.resources(limits -> limits.system(new ResourceLimits.Limit(
                        limits.system().connections(), limits.system().streams(), 1 << 20))));
        Libp2pHost server = net.host(1);
        server.handle("/short", stream -> stream.write(new byte[12_000]));
        Connection stalled = client.connect(Optional.empty(), server.addresses(), false, Duration.ofSeconds(30));
        for (int i = 0; i < 100; i++) {
            stalled.open("/short").readExactly(1);
        }

        assertThat(connect(client, 3).open("/source").readAll(BYTES)).hasSize(BYTES);
    }

    @Test
    void unread_data_of_a_lost_connection_stays_in_the_budget_and_can_be_evicted() {
        HostedConnection connection = (HostedConnection) connect(options -> options);
        HostedStream stream = (HostedStream) openUnread(connection);
        connection.loop().execute(() -> connection.abort("closed", "aborted by the test"));
        Eventually.holds(stream::isClosed);
        ByteBudget budget = net.budgets.get(HeapBudgets.Use.BACKLOGS);
        assertThat(budget.usedBytes()).isPositive();

        budget.backlog(() -> {}).update(budget.limitBytes());
        CompletableFuture.runAsync(() -> {}, connection.loop()::execute).join();

        assertThatThrownBy(stream::read).hasMessageContaining("memory limit");
    }

    private Stream openUnread(Connection connection) {
        ByteBudget budget = net.budgets.get(HeapBudgets.Use.BACKLOGS);
        long before = budget.usedBytes();
        Stream stream = connection.open("/source");
        Eventually.holds(() -> budget.usedBytes() - before > BYTES - 16_384);
        return stream;
    }

    @Test
    void the_shares_leave_a_part_of_the_heap_free() {
        HeapBudgets budgets = new HeapBudgets(256 << 20);
        assertThat(EnumSet.complementOf(EnumSet.of(HeapBudgets.Use.WINDOWS)).stream()
                        .mapToLong(budgets::limitBytes)
                        .sum())
                .isLessThan(budgets.heapBytes());
    }
}
