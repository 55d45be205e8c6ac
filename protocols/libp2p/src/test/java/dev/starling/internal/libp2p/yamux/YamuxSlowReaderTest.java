package dev.starling.internal.libp2p.yamux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.YamuxConfig;
import org.junit.jupiter.api.Test;

/** A window that has grown to 4 MiB, and whose data is read at 1 MiB per second. */
final class YamuxSlowReaderTest {
    private static final long RTT_NS = 10_000_000;
    private static final int GROWN_BYTES = 4 << 20;

    private final YamuxReceiveWindow window = new YamuxReceiveWindow(YamuxConfig.DEFAULT.windows(), 0);
    private long nowNs;

    YamuxSlowReaderTest() {
        window.grow(GROWN_BYTES - window.size());
        window.grant(0);
    }

    private void transfer(boolean senderIsFaster) {
        for (int step = 0; step < 1000; step++) {
            int arriving = senderIsFaster ? window.credit() : 32 << 10;
            assertThat(window.announce(arriving)).isTrue();
            window.deliver(arriving);
            nowNs += 31_250_000;
            window.consume(32 << 10);
            if (window.grantDue()) {
                window.shrinkIfQueued(nowNs, RTT_NS);
                assertThat(window.grant(nowNs)).isPositive();
            }
        }
    }

    @Test
    void it_shrinks_until_it_holds_half_a_second_of_data() {
        transfer(/* senderIsFaster= */ true);
        assertThat(window.size()).isBetween(YamuxCodec.FIRST_WINDOW, 512 << 10);
    }

    @Test
    void it_keeps_its_size_if_no_data_waits() {
        transfer(/* senderIsFaster= */ false);
        assertThat(window.size()).isEqualTo(GROWN_BYTES);
    }

    @Test
    void it_does_not_grow_when_the_reader_empties_its_queue_in_one_batch() {
        window.announce(GROWN_BYTES);
        window.deliver(GROWN_BYTES);
        window.consume(GROWN_BYTES / 2);
        nowNs += 2_000_000_000L;
        window.shrinkIfQueued(nowNs, RTT_NS);
        window.grant(nowNs);
        window.consume(GROWN_BYTES / 2);
        assertThat(window.growth(nowNs, RTT_NS)).isZero();
    }
}
