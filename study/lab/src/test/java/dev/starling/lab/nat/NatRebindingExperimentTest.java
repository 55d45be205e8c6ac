package dev.starling.lab.nat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.lab.nat.NatPairExperiment.Transport;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class NatRebindingExperimentTest {
    @ParameterizedTest
    @CsvSource({
        "QUIC, MAPPINGS, true, prcr",
        "QUIC, ADDRESS, true, prc",
        "QUIC, ADDRESS, false, prc",
        "QUIC, MAPPINGS, false, sym",
        "TCP, ADDRESS, false, sym",
        "SRP, ADDRESS, true, prc",
        "SRP, ADDRESS, false, sym"
    })
    void who_talks_is_heard_again_within_two_seconds(
            Transport transport, NatRebindingExperiment.Change what, boolean asks, String kind) {
        Duration silence = NatRebindingExperiment.run(
                transport, what, asks, NatRouter.parse(kind).orElseThrow(), Duration.ofMillis(25), 1);
        assertThat(silence).isLessThan(Duration.ofSeconds(2));
    }
}
