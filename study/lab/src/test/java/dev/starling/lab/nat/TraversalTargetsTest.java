package dev.starling.lab.nat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.lab.nat.NatPairExperiment.Transport;
import dev.starling.sim.NatKind;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the figures are made of. */
class TraversalTargetsTest {
    private static final Duration ONE_WAY = Duration.ofMillis(25);

    @Test
    void an_easy_pair_is_direct_after_three_round_trips_and_takes_no_probes_to_speak_of() {
        NatPairExperiment.Result outcome = NatPairExperiment.run(Transport.TCP, NatKind.PRC, NatKind.PRC, ONE_WAY, 1);
        assertThat(outcome.direct().orElseThrow().toMillis()).isEqualTo(150);
        assertThat(outcome.probes()).isLessThan(10);
    }

    @Test
    @Tag("large")
    void the_probes_of_both_sides_are_counted() {
        assertThat(NatPairExperiment.run(Transport.QUIC, NatKind.SYM, NatKind.PRC, ONE_WAY, 1)
                        .probes())
                .isBetween(100, 1100);
    }

    @Test
    void a_check_counts_as_right_only_where_it_names_the_kind() {
        assertThat(NetcheckExperiment.isRight(NatKind.PRC_SYM, 0, 1)).isTrue();
        assertThat(NetcheckExperiment.isRight(NatKind.PRC, 1, 1)).isFalse();
    }
}
