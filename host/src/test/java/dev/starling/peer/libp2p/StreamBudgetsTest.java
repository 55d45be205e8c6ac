package dev.starling.peer.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.Connection;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.peer.flow.HeapBudgets;
import dev.starling.resources.ResourceLimits;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.Optional;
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
        Libp2pHost server = net.host(1);
        server.handle("/source", stream -> stream.write(new byte[BYTES]));
        return net.host(2, client).connect(Optional.empty(), server.addresses(), false, Duration.ofSeconds(30));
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
}
