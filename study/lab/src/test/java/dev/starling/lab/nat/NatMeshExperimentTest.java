package dev.starling.lab.nat;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.lab.experiment.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class NatMeshExperimentTest {
    @Test
    void of_ten_homes_all_connect_and_only_the_three_hard_ones_keep_the_relay_among_themselves() {
        Outcome mix = experiment("nat-mix --peers 10 --hard 0.3").run(1);
        assertThat(mix.number("connected")).isEqualTo(45);
        assertThat(mix.number("direct")).isEqualTo(42);
        assertThat(mix.number("connectedMs")).isNotNaN();
    }
}
