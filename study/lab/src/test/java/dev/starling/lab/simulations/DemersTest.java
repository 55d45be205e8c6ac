package dev.starling.lab.simulations;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.data.Percentage.withPercentage;

import dev.starling.lab.Theory;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Series;
import dev.starling.lab.experiment.Summary;
import dev.starling.overlay.epidemic.rumor.RumorConfig.Variant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tables of Demers et al. 1987, N = 1000, and the equations behind them. */
class DemersTest {
    private static Summary runs(Variant variant, boolean feedback, boolean counter, int k) {
        List<Outcome> outcomes = new ArrayList<>();
        Series.run(
                experiment(
                        "rumor --peers 1000 --variant",
                        variant,
                        "--feedback",
                        feedback,
                        "--counter",
                        counter,
                        "--k",
                        k),
                1,
                40,
                2,
                outcomes::add);
        return new Summary(outcomes);
    }

    @Test
    @Tag("large")
    void every_push_variant_leaves_e_to_the_minus_traffic() {
        for (boolean feedback : new boolean[] {true, false}) {
            for (boolean counter : new boolean[] {true, false}) {
                for (int k = 2; k <= 4; k++) {
                    Summary summary = runs(Variant.PUSH, feedback, counter, k);
                    assertThat(summary.mean("residue"))
                            .as("feedback %s, counter %s, k %d", feedback, counter, k)
                            .isCloseTo(Math.exp(-summary.mean("traffic")), withPercentage(15));
                }
            }
        }
    }

    @Test
    void push_with_feedback_and_coin_leaves_the_residue_of_its_differential_equation() {
        for (int k = 1; k <= 4; k++) {
            assertThat(runs(Variant.PUSH, true, false, k).mean("residue"))
                    .isCloseTo(Theory.rumorResidue(k), within(0.006));
        }
    }

    @Test
    void blind_coins_give_table_2() {
        double[][] table = {{.96, .04}, {.20, 1.6}, {.060, 2.8}, {.021, 3.9}};
        for (int k = 1; k <= table.length; k++) {
            Summary summary = runs(Variant.PUSH, false, false, k);
            assertThat(summary.mean("residue")).as("s, k " + k).isCloseTo(table[k - 1][0], within(0.02));
            // Printed with two digits.
            assertThat(summary.mean("traffic"))
                    .as("m, k " + k)
                    .isCloseTo(table[k - 1][1], within(0.005 + 0.05 * (k - 1)));
        }
    }

    @Test
    @Tag("large")
    void pulling_with_feedback_and_counter_gives_table_3() {
        double[][] table = {{3.1e-2, 2.7, 9.97, 17.63}, {5.8e-4, 4.5, 10.07, 15.39}, {4e-6, 6.1, 10.08, 14.00}};
        for (int k = 1; k <= table.length; k++) {
            Summary summary = runs(Variant.PULL, true, true, k);
            assertThat(summary.mean("residue")).as("s, k " + k).isCloseTo(table[k - 1][0], within(0.003));
            assertThat(summary.mean("traffic")).as("m, k " + k).isCloseTo(table[k - 1][1], withPercentage(3));
            assertThat(summary.mean("tAve")).as("t_ave, k " + k).isCloseTo(table[k - 1][2], withPercentage(4));
            assertThat(summary.mean("tLast")).as("t_last, k " + k).isCloseTo(table[k - 1][3], withPercentage(6));
        }
    }

    @Test
    void pull_does_better_than_any_push_for_its_traffic() {
        Summary pull = runs(Variant.PULL, true, true, 2);
        assertThat(pull.mean("residue")).isLessThan(0.2 * Math.exp(-pull.mean("traffic")));
    }

    @Test
    void push_with_feedback_and_a_counter_gives_table_1() {
        assertThat(runs(Variant.PUSH, true, true, 1).mean("residue")).isCloseTo(0.18, within(0.012));
        assertThat(runs(Variant.PUSH, true, true, 2).mean("residue")).isCloseTo(0.037, within(0.004));
    }
}
