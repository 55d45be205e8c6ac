package dev.starling.lab.simulations;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.lab.experiment.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SrpExperimentTest {

    @Test
    @Tag("slow")
    void without_repair_a_fanout_of_three_misses_some_as_theory_says() {
        Outcome run = experiment("srp --anti-entropy off").run(1);

        assertThat(run.number("coverage")).isBetween(0.85, 0.985);
    }

    @Test
    @Tag("slow")
    void with_anti_entropy_everybody_is_reached() {
        Outcome run = experiment("srp").run(1);

        assertThat(run.number("coverage")).isEqualTo(1.0);
        assertThat(run.number("coverageAt2500ms")).isGreaterThan(0.99);
    }
}
