package dev.starling.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.frame.ExitCode;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.UserFolders;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@Timeout(60)
class LostSettingsTest {
    private static final String SEED = "seed --ephemeral --listen 127.0.0.1:0 --relay";

    private final Path config;
    private final Cli cli;

    LostSettingsTest(@TempDir Path home) throws IOException {
        config = Files.createFile(home.resolve("config.toml"));
        cli = new Cli().variable("STARLING_HOME", home.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = SEED)
    void a_blank_file_stops_a_command_that_would_admit_every_peer(String command) {
        Cli.Result result = cli.call(command.split(" "));
        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.err()).contains(config + " is empty", "restore the file");
    }

    @Test
    void a_blank_file_is_accepted_for_a_group_because_it_stays_private() {
        assertThat(cli.call("subscribe", "--cluster", "a").err()).contains("missing option --bootstrap");
    }

    @ParameterizedTest
    @ValueSource(strings = {SEED, "chat room", "expose"})
    void an_empty_variable_does_not_select_the_file_of_the_profile(String command) {
        Cli.Result result = cli.variable("STARLING_CONFIG", "").call(command.split(" "));
        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.err()).contains("STARLING_CONFIG is set but empty");
    }

    @Test
    void an_unknown_contact_on_the_command_line_is_a_usage_error() {
        Cli.Result result = cli.call((SEED + " --relay-allow ann").split(" "));
        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.err()).contains("no contact");
    }

    @Tag("system")
    @ParameterizedTest
    @CsvSource({
        SEED + ", # open, open to every client",
        SEED + ", [seed], open to every client",
        SEED + ", [seed];relay-allow = [\"ann\"], admits no peer",
        "expose, [expose.web];target = 1;allow = [\"ann\"], admits no peer"
    })
    void a_file_without_keys_or_with_a_removed_contact_starts_with_a_warning(
            String command, String lines, String warning) throws IOException, InterruptedException {
        Files.writeString(config, lines.replace(';', '\n'));
        Cli.Running running =
                cli.variable("STARLING_CONFIG", config.toString()).start((command + " --json").split(" "));
        try {
            running.until("listening");
            Eventually.passes(() -> assertThat(running.notes()).contains(warning));
        } finally {
            running.stop();
        }
    }

    @Test
    void the_advice_for_a_refused_peer_is_to_repair_a_damaged_contact() throws IOException {
        PeerId peer = Identity.generate(new SplittableRandom(1)).peerId();
        Map<String, String> environment = Map.of("STARLING_HOME", String.valueOf(config.getParent()));
        assertThat(Contacts.read(environment).adviceForRefused(peer)).isEqualTo("it is not one of your contacts");

        Files.writeString(UserFolders.required(environment).contactsFile(), "ann = \"truncated\"");
        assertThat(Contacts.read(environment).adviceForRefused(peer))
                .contains("damaged contact ann")
                .doesNotContain("--allow");
    }

    @ParameterizedTest
    @ValueSource(strings = {"send --text x", "get 7-guitarist-revenge"})
    void a_transfer_warns_that_a_blank_file_selects_the_public_mailbox(String command) throws InterruptedException {
        // A simulated world keeps the command away from that server.
        Cli.Running running = cli.in(SimulatedWorld.seeded(1)).start(command.split(" "));
        try {
            Eventually.passes(() -> assertThat(running.notes()).contains(config + " is empty", "public server"));
        } finally {
            running.stop();
        }
    }
}
