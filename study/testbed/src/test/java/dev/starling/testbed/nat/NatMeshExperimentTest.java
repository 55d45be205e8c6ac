package dev.starling.testbed.nat;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class NatMeshExperimentTest {
    @Test
    void of_ten_homes_all_connect_and_only_the_three_hard_ones_keep_the_relay_among_themselves() {
        NatMeshExperiment mix = NatMeshExperiment.run(10, 0.3, 1, (what, done, all) -> {});
        assertThat(mix.connected()).isEqualTo(45);
        assertThat(mix.direct()).isEqualTo(42);
        assertThat(mix.connectedAfter()).isPresent();
    }
}
