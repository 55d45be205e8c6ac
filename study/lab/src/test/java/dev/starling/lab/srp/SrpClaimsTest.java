package dev.starling.lab.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Survey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The experiments in small; {@code starling simulate srp-claims} runs them at their sizes. */
class SrpClaimsTest {
    @Test
    @Tag("slow")
    void spread_and_idle_cost_meet_their_aims_and_the_report_needs_nothing_else() {
        List<String> printed = new ArrayList<>();
        StringBuilder page = new StringBuilder();
        Survey claims = new SrpClaims(new Parameters("srp-claims", Map.of("--only", "spread", "--sizes", "128")));
        boolean met = claims.run(1, 1, new Survey.Report() {
            @Override
            public void at(String step, int done, int of) {}

            @Override
            public void row(String event, Record fields, String text) {
                printed.add(text);
            }

            @Override
            public void write(Path file, String content) {
                page.append(content);
            }
        });
        assertThat(met).isTrue();
        assertThat(printed).hasSize(6).endsWith("5 of 5 targets are met");
        assertThat(page)
                .contains("src=\"data:image/svg+xml", "--peers 128 --only spread --sizes 128", "--seed 1 --runs 1")
                .doesNotContain("absence", "http:", "https:", "DOES NOT HOLD");
    }

    @Test
    @Tag("large")
    void peers_that_know_two_of_several_seeds_are_one_network() {
        SimulatedSrpNetwork town = new SimulatedSrpNetwork(1, SrpConfig.DEFAULT, 6);
        town.populate(48);
        town.run(20);
        assertThat(town.seeds).allMatch(seed -> seed.machine.linkCount() > 5 && seed.machine.linkCount() < 48);
        SpreadExperiment.Sent message =
                SpreadExperiment.Sent.by(town, town.subscribers().getFirst());
        town.run(3);
        assertThat(message.delaysS(town.subscribers(), town.nowNs())).allMatch(delay -> delay <= 2.5);
    }

    @Test
    @Tag("large")
    void on_slow_lines_a_large_message_arrives_with_little_overflow_and_a_word_passes_it() {
        LargeMessageExperiment.Result result = LargeMessageExperiment.run(6, /* slow= */ true, 1);
        assertThat(result.reached()).isEqualTo(1);
        assertThat(result.overflow()).isLessThan(0.05);
        assertThat(result.wordLastS()).isLessThan(1);
    }

    @Test
    void a_figure_beyond_its_aim_or_without_a_value_does_not_hold() {
        for (double value : new double[] {3.01, Double.NaN}) {
            Measurement figure = new Measurement("a", "b", "c", value, "", Measurement.Target.atMost(3), 1);
            assertThat(figure.holds()).isFalse();
        }
    }

    @Test
    @Tag("large")
    void who_comes_a_day_after_the_publisher_has_left_finds_what_was_to_last_and_nothing_else() {
        StoreAndForwardExperiment.Day day = StoreAndForwardExperiment.run(24, 6, 0, 1);
        assertThat(day.found()).isEqualTo(6);
        assertThat(day.outlived()).isZero();
    }

    @Test
    @Tag("large")
    void claiming_others_ids_and_forging_addresses_gain_attackers_nothing() {
        for (Attack attack : List.of(Attack.TAKEOVER, Attack.SPOOFING)) {
            AttackExperiment.Result result = AttackExperiment.run(attack, 12, 0.3, 1);
            assertThat(result.harms()).isZero();
            assertThat(result.delivered()).isGreaterThan(0.95);
            assertThat(result.amplification()).isLessThanOrEqualTo(3);
        }
    }

    @Test
    void a_hundred_differences_cost_less_than_forty_bytes_each() {
        CacheSyncExperiment.Result result = CacheSyncExperiment.run(100, 1);
        assertThat(result.bytes()).isBetween(1000L, 4000L);
        assertThat(result.seconds()).isLessThan(0.5);
    }
}
