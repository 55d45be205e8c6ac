package dev.starling.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command fails only on the parts of the configuration that it uses. */
@NullMarked
@Timeout(60)
class MistakeScopeTest {
    private final Path home;

    MistakeScopeTest(@TempDir Path home) {
        this.home = home;
    }

    private Cli.Result run(String lines, String command) throws IOException {
        Files.writeString(home.resolve("config.toml"), lines.replace(';', '\n'), StandardCharsets.ISO_8859_1);
        return new Cli().variable("STARLING_HOME", home.toString()).call(command.split(" "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[expose.web];alow = 1",
                "[expose.web;target = 1",
                "[ping];count = ",
                "[ping];[ping]",
                "[pnig]",
                "[up];inbox = false",
                "ice = [",
                "# Grüße"
            })
    void a_mistake_in_another_part_stops_only_config_and_is_shown_by_status(String mistake) throws IOException {
        run("", "init");
        String lines = "bootstrap = ['127.0.0.1:1'];" + mistake;
        assertThat(run(lines, "id"))
                .extracting(Cli.Result::exitCode, Cli.Result::out)
                .containsExactly(0, run("bootstrap = ['127.0.0.1:1']", "id").out());
        assertThat(run(lines, "status").out()).contains("problem: ", "config.toml");
        assertThat(run(lines, "config").exitCode()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bootstap = []                               | id
            bootstrap = "nowhere"                       | id
            [ping];count =                              | ping 127.0.0.1:1
            [expose.a];target = 1;public = true;alow = 1| expose
            [sede];relay-allow = ["127.0.0.1"]          | seed --listen 127.0.0.1:0 --relay
            [seed;relay-allow = ["127.0.0.1"]           | seed --listen 127.0.0.1:0 --relay
            [snd];allow = ["127.0.0.1"]                 | seed --listen 127.0.0.1:0 --relay
            [server];allow = ["127.0.0.1"]              | seed --listen 127.0.0.1:0 --relay
            [expose.a];relay-allow = ["127.0.0.1"]      | seed --listen 127.0.0.1:0 --relay
            [seed];[seed];relay-allow = ["127.0.0.1"]   | seed --listen 127.0.0.1:0 --relay
            secret-file = "s"                           | chat room --bootstrap 127.0.0.1:1
            [ping];chat];secret-file = "s"              | chat room --bootstrap 127.0.0.1:1
            """)
    void a_mistake_stops_a_command_that_uses_it_or_would_be_open(String lines, String command) throws IOException {
        Cli.Result result = run(lines, command);
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("config.toml, line");
    }

    @Test
    void a_seed_and_a_room_ignore_a_mistake_in_a_tunnel() throws IOException {
        assertThat(run("[expose.a];alow = 1;allow = [", "subscribe --cluster a").err())
                .contains("missing option --bootstrap");
        assertThat(run("[expose.a];alow = 1;allow = [", "seed --listen 127.0.0.1:0 --relay-allow 127.0.0.1")
                        .err())
                .contains("require --relay");
    }
}
