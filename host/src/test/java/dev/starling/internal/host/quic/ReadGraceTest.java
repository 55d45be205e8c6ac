package dev.starling.internal.host.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Env;
import org.junit.jupiter.api.Test;

/** A graceful close leaves another implementation time to read what it has acknowledged. */
final class ReadGraceTest {

    private final ReadGrace grace = new ReadGrace();

    @Test
    void the_wait_grows_with_the_data_up_to_the_largest_window() {
        grace.update(0, 8_000_000, 0);
        assertThat(grace.isOver(1049 * MS)).isFalse();
        assertThat(grace.deadlineNs()).isEqualTo(1050 * MS);
        assertThat(grace.isOver(1050 * MS)).isTrue();
        assertThat(grace.deadlineNs()).isEqualTo(Env.NEVER);

        grace.update(4, 1L << 40, 2000 * MS);
        assertThat(grace.isOver(4200 * MS)).isTrue();
    }

    @Test
    void a_fin_after_the_data_ends_the_wait() {
        grace.update(0, 8_000_000, 0);
        grace.update(0, 0, MS);
        assertThat(grace.isOver(MS)).isTrue();
    }
}
