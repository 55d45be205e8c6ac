package dev.starling.cli.seed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who serves strangers does so whatever goes wrong with one of them. */
@Timeout(60)
@Tag("system")
class ServingCommandsTest {
    @ParameterizedTest
    @ValueSource(strings = {"host --listen /ip4/127.0.0.1/tcp/0", "seed --ephemeral --listen 127.0.0.1:0 --relay"})
    void what_fails_with_one_stranger_is_told_and_the_command_goes_on(String command) throws InterruptedException {
        Running serving = new Cli().start((command + " --json").split(" "));
        serving.firstLine();
        serving.fails("the handler of /echo/1.0.0 failed");
        Result result = serving.stop();
        assertThat(result.err()).contains("the handler of /echo/1.0.0 failed");
        assertThat(result.exitCode()).as(result.err()).isEqualTo(130);
    }

    @ParameterizedTest
    @ValueSource(strings = {"host --listen /ip4/127.0.0.1/tcp/0", "seed --ephemeral --listen 127.0.0.1:0"})
    void a_peer_that_has_ended_by_itself_ends_the_command(String command) throws InterruptedException {
        Running serving = new Cli().start((command + " --json").split(" "));
        serving.firstLine();
        serving.breaks();
        Result result = serving.end();
        assertThat(result.err()).contains("please restart it");
        assertThat(result.exitCode()).isEqualTo(1);
    }
}
