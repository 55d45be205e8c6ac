package dev.starling.lab.simulations;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Series;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Searches, swarms and spies: what must be so in every run, and that it comes again. */
class SearchExperimentsTest {
    private static final Experiment FLAT = experiment("gnutella --graph random:4 --peers 300 --queries 5 --pings 5");
    private static final Experiment TIERS = experiment(
            "gnutella --gnutella 0.6 --peers 150 --fit 0.3 --degree 6 --leaves 10 --queries 10 --seconds 6",
            "--items 200 --free-riders 0.3 --files 20 --skew 0.5");
    private static final Experiment NAPSTER = experiment(
            "napster --peers 50 --rate 20 --seconds 20 --kill-at 10 --items 100 --free-riders 0.2 --files 5 --skew 0.5");
    private static final Experiment WALKS = experiment("walks --peers 500 --queries 10");
    private static final Experiment SWARM = experiment("freeriders --peers 40 --head-start 0.3");

    private static List<Outcome> outcomes(Experiment experiment, int threads) {
        List<Outcome> outcomes = new ArrayList<>();
        Series.run(experiment, 5, 2, threads, outcomes::add);
        return outcomes;
    }

    @Test
    @Tag("slow")
    void one_thread_and_two_give_equal_outcomes() {
        for (Experiment experiment : List.of(
                FLAT,
                TIERS,
                NAPSTER,
                WALKS,
                SWARM,
                experiment("anonymity --spread flood --graph regular:4 --peers 200 --spies 0.1"),
                experiment("anonymity --spread gossip --graph regular:4 --peers 200 --spies 0.1"),
                experiment("anonymity --spread dandelion --graph regular:4 --peers 200 --spies 0.1"))) {
            assertThat(outcomes(experiment, 2)).isEqualTo(outcomes(experiment, 1));
            assertThat(experiment.run(1).values())
                    .isNotEqualTo(experiment.run(2).values());
        }
    }

    @Test
    void bytes_are_what_the_messages_of_each_type_have() {
        Outcome run = FLAT.run(1);
        assertThat(run.number("pingBytes")).isEqualTo(23 * run.number("pingMessages"));
        assertThat(run.number("pongBytes")).isEqualTo(37 * run.number("pongMessages"));
        // The flags, "artist00 title000000" and a NUL.
        assertThat(run.number("queryBytes")).isEqualTo((23 + 2 + 20 + 1) * run.number("queryMessages"));
        assertThat(run.number("bytes"))
                .isEqualTo(run.number("pingBytes")
                        + run.number("pongBytes")
                        + run.number("queryBytes")
                        + run.number("hitBytes"));
    }

    @Test
    void every_reached_peer_answers_a_ping_once() {
        Outcome run = experiment("gnutella --graph regular:6 --peers 200 --queries 5 --pings 5")
                .run(1);
        assertThat(run.number("reach")).isEqualTo(199);
        assertThat(run.number("found")).isEqualTo(199);
        assertThat(run.number("queryMessages")).isEqualTo(5 * (200 * 5 + 1));
    }

    @Test
    void where_all_share_and_a_flood_reaches_all_it_finds_what_there_is() {
        Outcome run = experiment(
                        "gnutella --graph regular:6 --peers 200 --queries 20 --pings 20",
                        "--items 20 --popularity 0.5 --free-riders 0 --files 10 --skew 0")
                .run(1);
        assertThat(run.number("success")).isEqualTo(1);
        Outcome nobody = experiment(FLAT, "--free-riders 1").run(1);
        assertThat(nobody.number("success")).isZero();
    }

    @Test
    void ultrapeers_spare_the_leaves_and_ask_the_network_about_less() {
        Outcome run = TIERS.run(1);
        assertThat(run.number("ultrapeers")).isBetween(10.0, 60.0);
        assertThat(run.number("success")).isGreaterThan(0.8);
        assertThat(run.number("tableBytes")).isPositive();
        assertThat(run.number("pingPongRate")).isBetween(100.0, 145.0);
        assertThat(run.number("reach"))
                .as("only whoever may have it")
                .isLessThan(FLAT.run(1).number("reach"));
    }

    @Test
    void a_dead_server_finds_nothing_and_a_slow_one_refuses() {
        Outcome run = NAPSTER.run(1);
        assertThat(run.number("success")).isGreaterThan(0.8);
        assertThat(run.number("successAfter")).isZero();
        Outcome slow = experiment(NAPSTER, "--rate 40 --kill-at 99 --service-rate 20 --queue 5")
                .run(1);
        assertThat(slow.number("refused"))
                .as("twice as many come as are served")
                .isBetween(0.4, 0.6);
        assertThat(slow.number("queueMax")).isBetween(4.0, 5.0);
    }

    @Test
    void walks_and_rings_and_floods_find_on_a_connected_graph() {
        Outcome run = WALKS.run(1);
        assertThat(run.number("walkSuccess")).isEqualTo(1);
        assertThat(run.number("floodSuccess")).isEqualTo(1);
        assertThat(run.number("ringSteps")).as("both find the nearest").isEqualTo(run.number("floodSteps"));
        assertThat(run.number("walkSteps")).isGreaterThanOrEqualTo(run.number("floodSteps"));
    }

    @Test
    void a_swarm_completes_and_tit_for_tat_tells_who_gives() {
        Outcome fair = SWARM.run(1);
        assertThat(fair.number("contributorMissing")).isZero();
        assertThat(fair.number("riderMissing")).isZero();
        assertThat(fair.number("handicap")).isGreaterThan(1.5);
        Outcome luck = experiment(SWARM, "--selection random --choking none").run(1);
        assertThat(luck.number("handicap")).isLessThan(1.4);
        assertThat(fair.number("riderSeconds")).isGreaterThan(2 * fair.number("contributorSeconds"));
    }

    @Test
    void without_spies_nobody_is_named() {
        Outcome run = experiment("anonymity --spread flood --graph regular:4 --peers 100 --spies 0")
                .run(1);
        assertThat(run.number("precision")).isZero();
        assertThat(run.number("seen")).isZero();
        assertThat(run.number("reach")).isEqualTo(1);
    }
}
