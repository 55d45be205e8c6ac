package dev.starling.lab.simulations;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.testing.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SnapshotExperimentTest {
    private static double sum(Experiment experiment, int runs, String name) {
        return LongStream.rangeClosed(1, runs)
                .mapToObj(experiment::run)
                .mapToDouble(outcome -> outcome.number(name))
                .sum();
    }

    private static void assertNoErrors(Experiment experiment, int runs) {
        for (long seed = 1; seed <= Tier.seeds(runs); seed++) {
            Outcome outcome = experiment.run(seed);
            assertThat(outcome.number("errors"))
                    .as("%s: %s", experiment, outcome)
                    .isZero();
        }
    }

    @Test
    void ordered_channels_with_loss_that_is_repaired_give_complete_and_consistent_snapshots() {
        assertNoErrors(experiment("snapshots --peers 10 --neighbours 10"), 25);
        assertNoErrors(experiment("snapshots --peers 12 --neighbours 2 --snapshots 3"), 20);
    }

    @Test
    void unordered_channels_that_repeat_give_complete_and_consistent_snapshots() {
        assertNoErrors(experiment("snapshots --algorithm lai-yang --peers 10 --neighbours 10"), 25);
        assertNoErrors(experiment("snapshots --algorithm lai-yang --peers 12 --neighbours 2 --snapshots 3"), 20);
    }

    @Test
    void peers_that_come_and_go_meanwhile_break_no_invariant() {
        assertNoErrors(experiment("snapshots --peers 10 --neighbours 3 --snapshots 3 --churn on"), 40);
        assertNoErrors(
                experiment("snapshots --algorithm lai-yang --peers 10 --neighbours 3 --snapshots 3 --churn on"), 40);
    }

    @Test
    void snapshots_without_channel_states_are_caught_by_conservation_and_not_by_clocks() {
        Experiment mutant = experiment("snapshots --peers 20 --neighbours 20 --channels off");
        int runs = Tier.seeds(20);
        assertThat(sum(mutant, runs, "conserved")).isZero();
        assertThat(sum(mutant, runs, "consistent")).isEqualTo(runs);
    }

    @Test
    @Tag("slow")
    void chandy_and_lamport_over_channels_that_reorder_is_caught() {
        Experiment mutant = experiment("snapshots --peers 20 --neighbours 20 --order off");
        assertThat(sum(mutant, 40, "conserved")).isLessThan(8);
        assertThat(sum(mutant, 40, "consistent")).isBetween(20.0, 39.0);
    }
}
