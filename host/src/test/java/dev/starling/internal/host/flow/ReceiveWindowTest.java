package dev.starling.internal.host.flow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.YamuxConfig;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import org.junit.jupiter.api.Test;

class ReceiveWindowTest {
    private static final class Budget implements YamuxMachine.Growth {
        long leased;
        boolean scarce;

        @Override
        public boolean take(long stream, int bytes) {
            leased += bytes;
            return true;
        }

        @Override
        public void shrink(long stream, int bytes) {
            leased -= bytes;
        }

        @Override
        public void giveBack(long stream) {
            leased = 0;
        }

        @Override
        public boolean isScarce() {
            return scarce;
        }
    }

    private final Budget budget = new Budget();
    private final ReceiveWindow window = new ReceiveWindow(1, YamuxConfig.DEFAULT.windows(), budget);
    private long nowNs;

    private void readEvery(long intervalMs) {
        for (int i = 0; i < 100; i++) {
            long before = window.limit();
            nowNs += intervalMs * 1_000_000;
            window.consume(64 << 10, nowNs, () -> 100_000);
            assertThat(window.limit()).isGreaterThanOrEqualTo(before);
        }
    }

    @Test
    void a_window_shrinks_if_its_reader_is_slow_but_not_if_its_sender_is() {
        readEvery(1);
        readEvery(100);
        assertThat(window.size()).isEqualTo(2 << 20);

        long received = 0;
        for (int i = 0; i < 100; i++) {
            window.receive(window.limit() - received);
            received = window.limit();
            nowNs += 200_000_000;
            window.consume(64 << 10, nowNs, () -> 100_000);
            assertThat(window.limit()).isGreaterThanOrEqualTo(received);
        }

        assertThat(window.size()).isEqualTo(ReceiveWindow.INITIAL_BYTES);
        assertThat(budget.leased).isZero();
    }

    @Test
    void a_slow_reader_leases_nothing() {
        readEvery(100);
        assertThat(budget.leased).isZero();
    }

    @Test
    void a_reader_that_slows_down_returns_its_lease_while_memory_is_scarce() {
        readEvery(1);
        assertThat(window.size()).isEqualTo(2 << 20);
        budget.scarce = true;
        readEvery(100);
        assertThat(budget.leased).isZero();
    }
}
