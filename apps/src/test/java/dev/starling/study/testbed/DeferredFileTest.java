package dev.starling.study.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class DeferredFileTest {
    @Test
    void only_a_run_that_starts_replaces_the_recording_and_the_trace(@TempDir Path folder) throws IOException {
        String earlier = "earlier\n".repeat(1000);
        Path recording = Files.writeString(folder.resolve("recording"), earlier);
        Path trace = Files.writeString(folder.resolve("trace"), earlier);
        Map<String, String> files =
                Map.of("STARLING_TESTBED_RECORD", recording.toString(), "STARLING_TESTBED_TRACE", trace.toString());
        String command = "testbed --simulated --once --peers 2 --trace-rate 0";

        Cli.Result failed = new Cli()
                .variables(files)
                .variable("OTEL_EXPORTER_OTLP_HEADERS", "invalid")
                .call((command + " --otlp http://127.0.0.1:1").split(" "));
        assertThat(failed.err()).contains("no equals sign");
        assertThat(recording).hasContent(earlier);
        assertThat(trace).hasContent(earlier);

        assertThat(new Cli().variables(files).call(command.split(" ")).exitCode())
                .isZero();
        assertThat(recording).content().startsWith("{").doesNotContain("earlier");
        assertThat(trace).isEmptyFile();
    }
}
