package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testing.TestEnv;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The sending rate on a machine whose timers and writers are late. */
final class QuicPacingTest {
    private final Pacer pacer = new Pacer();

    /** Returns the number of packets that may be sent at ten per millisecond. */
    private int burst(long nowNs) {
        int packets = 0;
        for (; pacer.allows(1000, 1e7, nowNs); packets++) {
            pacer.onSent(1000);
        }
        return packets;
    }

    @Test
    void a_late_timer_is_made_up_for_within_a_limit_but_idle_time_is_not() {
        assertThat(burst(SECOND)).isEqualTo(20);
        assertThat(burst(SECOND + 10 * MS)).isEqualTo(100);
        assertThat(burst(2 * SECOND)).isEqualTo(160);
    }

    @Test
    void an_overflowing_queue_ends_startup_although_the_sample_is_application_limited() {
        Bbr controller = new Bbr();
        SentPacket flight = new SentPacket();
        flight.bytes = 100_000;
        flight.applicationLimited = true;
        controller.delivery.onAcked(flight, 100 * MS);
        controller.onLost(50_000);
        controller.onAck(flight.bytes, 100 * MS, 0, new TestEnv<>(100 * MS, none -> {}, new SplittableRandom(1)));
        assertThat(controller.pacingRate(100 * MS)).isLessThan(1e6);
    }
}
