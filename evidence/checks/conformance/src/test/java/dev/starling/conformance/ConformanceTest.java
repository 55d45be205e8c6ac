package dev.starling.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testing.Tier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the cases in the simulator. The script {@code run} checks the same outcomes on the kernel's network. */
final class ConformanceTest {
    @ParameterizedTest
    @MethodSource("dev.starling.conformance.Case#all")
    void the_simulator_has_the_outcome_of_the_real_network(Case one) {
        for (int seed = 1; seed <= Tier.count(1, 10); seed++) {
            try (Network network = new SimulatedNetwork(seed)) {
                assertThat(one.program().apply(network))
                        .as("%s, with seed %d", one, seed)
                        .isEqualTo(one.expected());
            }
        }
    }
}
