package dev.starling.lab.simulations;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Series;
import dev.starling.lab.experiment.Summary;
import dev.starling.lab.membership.ViewGraph;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is said about memberships, on small ones. */
class MembershipTest {
    private static Summary runs(Experiment experiment, int runs) {
        List<Outcome> outcomes = new ArrayList<>();
        Series.run(experiment, 1, runs, 2, outcomes::add);
        return new Summary(outcomes);
    }

    @Test
    @Tag("large")
    void hyparview_survives_half_of_its_peers() {
        Summary summary = runs(experiment("membership --protocol hyparview --peers 1000 --fail 0.5"), 4);
        assertThat(summary.of("connectedBefore").min()).isEqualTo(1);
        assertThat(summary.mean("degreeBefore")).isCloseTo(5, within(0.1));
        assertThat(summary.of("connected").min()).isEqualTo(1);
        assertThat(summary.of("deadShare").max()).isZero();
        assertThat(summary.mean("floodReach")).isGreaterThan(0.98);
        assertThat(summary.of("floodReachHealed").min()).isEqualTo(1);
        assertThat(summary.of("falsePositives").max()).isZero();
    }

    @Test
    @Tag("large")
    void keep_alives_find_the_dead_and_one_sided_links_where_links_lose_messages_and_tell_nothing() {
        Summary summary = runs(
                experiment("membership --silence 3 --peers 500 --fail 0.3 --loss 0.02 --rounds 20 --heal-rounds 20"),
                3);
        assertThat(summary.of("connected").min()).isEqualTo(1);
        assertThat(summary.of("deadShare").max()).isLessThan(0.01);
        assertThat(summary.of("symmetry").min()).isGreaterThan(0.97);
        assertThat(summary.of("detectionPeriods").max()).isLessThan(6);
    }

    @Test
    void cyclon_gets_rid_of_the_dead_and_stays_a_random_graph() {
        Summary summary =
                runs(experiment("membership --protocol cyclon --peers 500 --fail 0.4 --rounds 40 --heal-rounds 50"), 3);
        assertThat(summary.of("connected").min()).isEqualTo(1);
        assertThat(summary.of("deadShare").max()).isLessThan(0.001);
        assertThat(summary.mean("inDegreeSdBefore")).isLessThan(Math.sqrt(20));
        assertThat(summary.mean("clusteringBefore")).isCloseTo(40.0 / 500, within(0.01));
    }

    @Test
    @Tag("large")
    void seeds_forget_the_dead_when_their_leases_end_and_without_seeds_nobody_forgets() {
        Experiment third = experiment("membership --protocol seeds --peers 100 --fail 0.3");
        List<Outcome> outcomes = new ArrayList<>();
        Series.run(third, 1, 20, 2, outcomes::add);
        assertThat(outcomes).allSatisfy(outcome -> {
            assertThat(outcome.number("degreeBefore")).isCloseTo(20, within(0.1));
            assertThat(outcome.number("deadShare"))
                    .satisfiesAnyOf(
                            share -> assertThat(share).isZero(),
                            share -> assertThat(share).isCloseTo(0.3, within(0.06)));
        });
        assertThat(outcomes).anyMatch(outcome -> outcome.number("deadShare") == 0);
        assertThat(outcomes).anyMatch(outcome -> outcome.number("deadShare") > 0);
    }

    @Test
    void swim_tells_everybody_of_a_death_in_logarithmic_time() {
        Summary summary = runs(
                experiment(
                        "membership --protocol swim --suspicion-factor 5 --peers 200 --fail 0.0051 --rounds 2 --heal-rounds 40"),
                20);
        assertThat(summary.mean("detectionPeriods")).isCloseTo(Math.E / (Math.E - 1), within(0.7));
        assertThat(summary.mean("lastVerdictPeriods") - summary.mean("verdictPeriods"))
                .isLessThan(8);
        assertThat(summary.of("deadShare").max()).isZero();
        assertThat(summary.of("falsePositives").max()).isZero();
    }

    @Test
    void suspicion_and_lifeguard_spare_the_living() {
        Experiment lossy = experiment(
                "membership --protocol swim --suspicion off --peers", 60, "--loss 0.1 --rounds 1 --heal-rounds 60");
        assertThat(runs(lossy, 2).of("falsePositives").min()).isGreaterThan(100);
        assertThat(runs(
                                experiment(
                                        "membership --protocol swim --suspicion-factor 5 --peers 60 --loss 0.1 --rounds 1 --heal-rounds 60"),
                                2)
                        .of("falsePositives")
                        .max())
                .isZero();

        double plain = runs(
                        experiment(
                                "membership --protocol swim --suspicion-factor 5 --peers 60 --rounds 1 --heal-rounds 60 --slow 0.1"),
                        2)
                .mean("falsePositivesHealthy");
        double guarded = runs(
                        experiment(
                                "membership --protocol swim --suspicion-factor 5 --lifeguard on --peers 60 --rounds 1 --heal-rounds 60 --slow 0.1"),
                        2)
                .mean("falsePositivesHealthy");
        assertThat(plain).isGreaterThan(100);
        assertThat(guarded).isLessThan(plain / 20);
    }

    @Test
    void equal_seeds_give_equal_outcomes_and_others_differ() {
        Experiment experiment =
                experiment("membership --protocol hyparview --peers 300 --fail 0.2 --rounds 5 --heal-rounds 5");
        assertThat(experiment.run(7)).isEqualTo(experiment.run(7));
        assertThat(experiment.run(7).values()).isNotEqualTo(experiment.run(8).values());
    }

    @Test
    void graphs_are_measured_as_defined() {
        // A triangle, all of whose links are known on both sides but one; a pair apart; somebody dead.
        int[][] views = {{1, 2}, {0, 2}, {0}, {4, 5}, {3}, {}};
        Outcome outcome = new Outcome(0);
        new ViewGraph(views, peer -> peer != 5).measure(outcome::with, "", new SplittableRandom(1));
        assertThat(outcome.number("connected")).isZero();
        assertThat(outcome.number("largestComponent")).isEqualTo(0.6);
        assertThat(outcome.number("degree")).isEqualTo(7 / 5.0);
        assertThat(outcome.number("symmetry")).isEqualTo(6 / 7.0);
        assertThat(outcome.number("deadShare")).isEqualTo(1 / 8.0);
        assertThat(outcome.number("clustering")).isEqualTo(1);
        assertThat(outcome.number("pathLength")).isEqualTo(1);
    }
}
