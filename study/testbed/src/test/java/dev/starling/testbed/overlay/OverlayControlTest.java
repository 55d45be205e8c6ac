package dev.starling.testbed.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lines that an overlay takes. */
class OverlayControlTest {
    @Test
    void each_form_is_read() {
        assertThat(OverlayControl.parse("kill 30%")).isEqualTo(new OverlayControl.Kill(new Victims.Share(0.3)));
        assertThat(OverlayControl.parse(" join ")).isEqualTo(new OverlayControl.Join(1));
        assertThat(OverlayControl.parse("join 5")).isEqualTo(new OverlayControl.Join(5));
        assertThat(OverlayControl.parse("partition 50%")).isEqualTo(new OverlayControl.Split(0.5));
        assertThat(OverlayControl.parse("partition 0-1 | 2"))
                .isEqualTo(new OverlayControl.Partition(List.of(List.of(0, 1), List.of(2))));
        assertThat(OverlayControl.parse("heal")).isEqualTo(new OverlayControl.Heal());
        assertThat(OverlayControl.parse("hostile 20")).isEqualTo(new OverlayControl.Hostile(20));
    }

    @ParameterizedTest
    @CsvSource({
        "sing, there is no",
        "join 0, 1 to 100",
        "join many, 1 to 100",
        "hostile, the number of peers",
        "heal 1 2, takes no arguments",
        "partition, each part of a partition",
        "partition 0%, expected server",
        "kill, expected server"
    })
    void what_is_none_is_refused_with_what_was_expected(String line, String why) {
        assertThatThrownBy(() -> OverlayControl.parse(line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}
