package dev.starling.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.node.inbox.NewFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("large")
final class ProfileEditingTest {
    private static final String LAPTOP =
            Identity.generate(new SplittableRandom(1)).peerId().toString();
    private static final String COMMENTED = """
        # My settings
        private = true # at home

        # Remote login
        [expose.ssh]
        target = 22 # OpenSSH
        allow = [
          "laptop", # the grey one
        ]
        """;

    private final Path home;
    private final Path file;

    ProfileEditingTest(@TempDir Path home) throws IOException {
        this.home = home;
        file = Files.writeString(home.resolve("config.toml"), COMMENTED);
        Files.writeString(home.resolve("contacts.toml"), "# Mine\nlaptop = \"" + LAPTOP + "\" # since May\n");
    }

    private Cli user() {
        return new Cli().variables(Map.of("STARLING_HOME", home.toString(), "HOME", home.toString()));
    }

    private String run(String command) {
        Cli.Result result = user().call(command.split(" "));
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    @Test
    void tunnels_and_settings_are_stored_listed_and_removed_around_the_comments() throws IOException {
        if (!OS.WINDOWS.isCurrentOs()) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        run("expose 8000 --name my.web --public --save");
        run("expose 8001 --name my.web --allow laptop fleet:all --save");
        run("forward laptop dns --local 5300/udp --save");
        run("config up.inbox Inbox");
        run("config expose.ssh.target 2222");
        assertThat(file).content().contains("[expose.\"my.web\"]\n", "[up]\n", "# OpenSSH");
        assertThat(run("config"))
                .contains(
                        "8001",
                        "laptop, fleet:all",
                        "5300/udp",
                        Path.of("Inbox").toAbsolutePath().toString())
                .doesNotContain("web.public");
        List.of("expose.\"my.web\"", "forward.laptop-dns", "up.inbox").forEach(name -> run("config --unset " + name));
        assertThat(file).content().isEqualToIgnoringNewLines(COMMENTED.replace("22", "\"2222\""));
        run("config --unset expose.ssh");
        assertThat(file)
                .content()
                .contains("# My settings", "# at home", "# Remote login")
                .doesNotContain("target");
        if (!OS.WINDOWS.isCurrentOs()) {
            assertThat(Files.getPosixFilePermissions(file)).hasSize(2);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "config up.inbx x, inbox",
        "config up.inbox-limit lots, lots",
        "config mdns maybe, true or false",
        "config expose.ssh.public true, not both",
        "config --unset expose.web, no key or table",
        "config mdns, give KEY and VALUE",
        "config up.inbox-allow fleet:al, fleet:all",
        "expose 80 --name web --allow lapto --save, no contact",
        "expose 80 --name web --public --mdns --save, cannot store",
        "forward laptop ssh --stdio --save, --local"
    })
    void an_invalid_change_leaves_the_file(String command, String explanation) {
        Cli.Result result = user().call(command.split(" "));
        assertThat(result.err()).contains(explanation);
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(file).hasContent(COMMENTED);
    }

    @Test
    void a_renamed_contact_keeps_its_access_and_gains_none() throws IOException {
        run("contacts rename Laptop travel");
        assertThat(file).hasContent(COMMENTED.replace("laptop", "travel"));
        assertThat(home.resolve("contacts.toml"))
                .content()
                .isEqualToNormalizingWhitespace("# Mine travel = \"" + LAPTOP + "\" # since May");
        Files.writeString(file, COMMENTED);
        assertThat(user().call("contacts", "rename", "travel", "laptop").err()).contains("would gain that access");
    }

    @Test
    void one_peer_is_added_to_a_stored_rule() {
        run("expose --name ssh --allow fleet:all --add");
        assertThat(run("config")).contains("laptop, fleet:all");
        assertThat(user().call("expose", "--name", "web", "--allow", "laptop", "--add")
                        .err())
                .contains("no stored tunnel web");
    }

    @ParameterizedTest
    @CsvSource({"config --unset expose.ssh", "expose 22 --name ssh --allow fleet:all --save", "contacts remove laptop"})
    void a_change_that_removes_the_last_login_asks_on_a_terminal_and_only_warns_in_a_script(String command) {
        Cli.Result declined = user().onTerminal().types("n\n").call(command.split(" "));
        assertThat(declined.exitCode()).isOne();
        assertThat(file).hasContent(COMMENTED);
        assertThat(run("contacts list")).contains("laptop");

        Cli.Result scripted = user().call(command.split(" "));
        assertThat(scripted.exitCode()).isZero();
        assertThat(scripted.err()).contains("laptop will lose access to ssh, and no peer can then log in");
    }

    @Test
    void the_end_of_typed_input_declines_and_the_input_of_a_script_is_no_answer() {
        String[] command = {"config", "--unset", "expose.ssh"};
        assertThat(user().onTerminal().types("").call(command).exitCode()).isOne();
        assertThat(file).hasContent(COMMENTED);
        assertThat(user().onTerminal().reads("next line\n").call(command).exitCode())
                .isZero();
    }

    @Test
    void the_ssh_configuration_is_included_once_before_the_users_own() throws IOException {
        Path own = Files.writeString(Files.createDirectory(home.resolve(".ssh")).resolve("config"), "Host work\r\n");
        String include = run("contacts ssh");
        run("contacts ssh --install");
        run("contacts ssh --install");
        assertThat(own).content().isEqualTo(include + "Host work\r\n");
        assertThat(home.resolve("ssh_config"))
                .content()
                .contains("Host laptop\n", "starling forward laptop ssh --stdio");
    }

    @Test
    void the_status_lists_a_file_until_it_is_moved_and_fits_a_terminal() throws IOException {
        NewFiles arrivals = new NewFiles(home);
        Path photo = Files.createFile(home.resolve("a photo"));
        arrivals.add(new NewFiles.Entry(Instant.now(), PeerId.parse(LAPTOP), photo));
        Files.writeString(file, "[up]\nnonsense = 1\n");
        assertThat(user().call("status").out()).contains("new file from laptop: " + photo);
        assertThat(user().onTerminal().call("status", "--color", "never").lines())
                .hasSizeGreaterThan(3)
                .allMatch(line -> line.length() <= 80 || !line.strip().contains(" "));
        assertThat(arrivals.read(Instant.now().plus(Duration.ofDays(8)))).isEmpty();
        Files.delete(photo);
        assertThat(arrivals.read(Instant.now())).isEmpty();
    }
}
