package dev.starling.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.terminal.OutputKind;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class ChatAudienceTest {
    private Duration now = Duration.ZERO;

    @ParameterizedTest
    @CsvSource({
        "false, DISCARDED, false, 0, true, false",
        "false, DISCARDED, false, 0, false, false",
        "false, STREAM, false, 60, true, false",
        "false, STREAM, true, 0, true, false",
        "false, FILE, true, 60, true, false",
        "false, FILE, false, 0, false, true",
        "false, STREAM, true, 60, true, true",
        "true, STREAM, false, 0, true, true"
    })
    void a_run_that_only_sends_reads_nothing(
            boolean terminal, OutputKind output, boolean json, int inputSeconds, boolean sends, boolean reads) {
        ChatAudience audience = new ChatAudience(terminal, output, json, () -> now);
        audience.inputOpened();
        assertThat(audience.isReading()).isEqualTo(terminal);
        now = now.plusSeconds(inputSeconds);
        audience.inputEnded(sends);
        now = now.plusHours(1);
        assertThat(audience.isReading()).isEqualTo(reads);
    }
}
