package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.nat.holepunch.PathEvent;
import dev.starling.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two hosts that are connected by way of a relay find a way for datagrams, behind NATs that plain hole punching does not pass. */
class PathTest {
    private static final int RUNS = 40;

    @ParameterizedTest(name = "{0} and {1}: {2} of 40, {3} ms, {4} datagrams")
    @CsvSource({
        "OPEN, PRC, 40, 200, 20",
        "PRC, PRC, 40, 200, 20",
        "PRC, PRCR, 40, 200, 20",
        "FW, PRC_PRC, 40, 200, 20",
        "PRC, SYM, 38, 1200, 1100",
        "SYM, PRCR, 38, 1200, 1100",
        "PRC_SYM, PRC, 38, 1200, 1100",
        "PRC, ADM, 38, 1200, 1100",
        "PRC, SYMBLK, 39, 600, 400",
        "SYMSEQ, PRC, 39, 300, 130",
        "SYMSEQ, SYMSEQ, 37, 300, 200",
        "SYMBLK, SYMBLK, 33, 3000, 6300"
    })
    @Tag("large")
    void a_way_is_found(NatKind one, NatKind other, int least, long withinMs, int datagrams) {
        List<Duration> took = new ArrayList<>();
        for (int seed = 0; seed < RUNS; seed++) {
            PathPair pair = new PathPair(seed, one, other, 0).run(true);
            assertThat(pair.sent()).isLessThanOrEqualTo(datagrams);
            if (pair.found()) {
                took.add(pair.took());
            }
        }
        assertThat(took).hasSizeGreaterThanOrEqualTo(least);
        took.sort(null);
        assertThat(took.get(took.size() * 95 / 100)).isLessThanOrEqualTo(Duration.ofMillis(withinMs));
    }

    @Test
    void lost_datagrams_are_made_up_for() {
        int found = 0;
        for (int seed = 0; seed < RUNS; seed++) {
            found +=
                    new PathPair(seed, NatKind.PRC, NatKind.PRC, 0.05).run(true).found() ? 1 : 0;
        }
        assertThat(found).isEqualTo(RUNS);
    }

    @ParameterizedTest
    @CsvSource({"PRC, SYM", "SYM, PRC", "SYMSEQ, SYMSEQ", "PRC, SYMBLK"})
    void both_ends_of_a_way_are_the_two_ports_that_are_handed_on(NatKind one, NatKind other) {
        for (int seed = 0; seed < Tier.seeds(RUNS / 2); seed++) {
            PathPair pair = new PathPair(seed, one, other, 0).run(true);
            assertThat(pair.passes()).as("seed %d", seed).isEqualTo(pair.found());
        }
    }

    @Test
    void without_a_witness_nobody_gets_more_than_plain_questions() {
        PathPair pair = new PathPair(7, NatKind.PRC, NatKind.SYM, 0).run(false);
        assertThat(pair.found()).isFalse();
        assertThat(pair.sent()).isLessThan(40);
    }

    @Test
    void where_no_port_can_be_known_it_ends_soon_and_without_a_spray() {
        PathPair pair = new PathPair(7, NatKind.SYM, NatKind.SYM, 0).run(true);
        assertThat(pair.one.end).isEqualTo(new PathEvent.Failed("no-way"));
        assertThat(pair.took()).isLessThan(Duration.ofSeconds(1));
        assertThat(pair.sent()).isLessThan(20);
    }

    @Test
    void whoever_has_no_udp_says_so() {
        PathPair pair = new PathPair(7, NatKind.PRC, NatKind.BLOCKED, 0).run(true);
        assertThat(pair.one.end).isEqualTo(new PathEvent.Failed("no-udp-there"));
        assertThat(pair.other.end).isEqualTo(new PathEvent.Failed("no-udp"));
        assertThat(pair.sent()).isZero();
    }
}
