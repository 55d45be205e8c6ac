package dev.starling.cli.profile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.profile.WatchedContacts;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A profile that is damaged or temporarily unreadable admits no further peer, and can be repaired. */
@NullMarked
@Timeout(60)
class DamagedProfileTest {
    private static final String ID = "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq";
    private static final String ANN = "ann = \"" + ID + "\"\n";
    private static final String BOB = "bob = \"" + ID + "\"\n";

    private final UserFolders folders;
    private final Map<String, String> environment;
    private final List<String> notes = new ArrayList<>();

    DamagedProfileTest(@TempDir Path home) {
        folders = new UserFolders(home, home);
        environment = Map.of("STARLING_HOME", home.toString());
    }

    private Cli.Result run(String... arguments) {
        return new Cli().variables(environment).call(arguments);
    }

    private void contacts(String text) throws IOException {
        Files.writeString(folders.contactsFile(), text);
    }

    @Test
    void changed_contacts_are_refused_until_a_repeated_read_succeeds() throws IOException {
        AtomicBoolean failing = new AtomicBoolean();
        Supplier<Contacts> reader = () -> {
            if (failing.get()) {
                throw new PeerException(PeerException.Code.STORAGE, "Too many open files", new IOException());
            }
            return Contacts.read(environment);
        };
        WatchedContacts watched = new WatchedContacts(Optional.of(folders.contactsFile()), reader, notes::add);
        contacts(ANN + BOB);
        watched.current();
        failing.set(true);
        assertThat(watched.current().all()).containsOnlyKeys("ann", "bob");

        contacts(ANN);
        assertThat(watched.current().all()).isEmpty();
        assertThat(watched.current().all()).isEmpty();
        assertThat(notes).singleElement().asString().contains("all contacts are refused");

        failing.set(false);
        assertThat(watched.current().all()).containsOnlyKeys("ann");
    }

    @Test
    void a_truncated_file_does_not_keep_the_earlier_contacts() throws IOException {
        WatchedContacts watched = new WatchedContacts(environment, notes::add);
        contacts(ANN + BOB);
        watched.current();
        contacts("ann = \"12D");
        assertThat(watched.current().all()).isEmpty();
    }

    @Test
    void a_damaged_or_repeated_entry_affects_only_itself_and_the_commands_repair_it() throws IOException {
        contacts(ANN + "cut = \"starlingaefcmab\"\n" + BOB + BOB.replace("bob", "Bob"));
        Cli.Result list = run("contacts", "list");
        assertThat(list.lines()).containsExactly("ann  " + ID);
        assertThat(list.err()).contains("line 2: the contact cut is damaged", "used twice");
        assertThat(list.exitCode()).isEqualTo(1);

        run("contacts", "remove", "ann");
        run("contacts", "remove", "cut");
        run("contacts", "add", "bob", ID);
        assertThat(run("contacts", "list")).isEqualTo(new Cli.Result(0, "bob  " + ID + "\n", ""));
    }

    @Test
    void removing_a_contact_keeps_the_comment_above_it() throws IOException {
        contacts("# Office machines\n" + ANN + BOB);
        run("contacts", "remove", "ann");
        assertThat(folders.contactsFile())
                .content(UTF_8)
                .startsWith("# Office machines\n")
                .endsWith(BOB);
    }

    @ParameterizedTest
    @CsvSource({
        "mdns\u00a0= true, U+00A0 NO-BREAK SPACE",
        "mdns = \u200btrue, U+200B",
        "[ping];[ping], only once",
        "mdns = true;mdns = true, only once"
    })
    void a_syntax_error_gets_advice_that_fits(String lines, String advice) throws IOException {
        Files.writeString(folders.configFile(), lines.replace(';', '\n'));
        assertThat(run("config").err()).contains(advice).doesNotContain("straight quotes");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
    void a_configuration_behind_a_broken_link_is_not_taken_for_none() throws IOException {
        Path link = Files.createSymbolicLink(folders.configFile(), Path.of("unmounted"));
        assertThat(run("id").err()).contains("leads nowhere");
        assertThat(ProfileFiles.mayExist(link.resolve("below"))).isTrue();
        assertThat(ProfileFiles.mayExist(folders.config().resolve("no/file"))).isFalse();
        assertThat(ProfileFiles.mayExist(Path.of("/dev/null/.config/file"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "STARLING_SECRET, chat kitchen --bootstrap 127.0.0.1:1",
        "STARLING_CHAT_SECRET_FILE, chat kitchen --bootstrap 127.0.0.1:1",
        "STARLING_SEED_RELAY_ALLOW, seed --relay --listen 127.0.0.1:0"
    })
    void an_empty_variable_does_not_lift_a_restriction(String variable, String line) {
        Cli.Result result = new Cli().variable(variable, "").call(line.split(" "));
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(variable + " is set but empty");
    }

    @Test
    void a_process_whose_record_cannot_be_read_stays_known_until_it_ends() throws IOException {
        RunningCommand record =
                new RunningCommand("expose", "", RunningCommand.Rank.LASTING, false, List.of(), false, "", 2);
        try (RunningCommands observer = new RunningCommands(folders)) {
            try (RunningCommands other = new RunningCommands(folders)) {
                other.publish(record);
                assertThat(observer.others()).containsExactly(record);
                try (DirectoryStream<Path> files = Files.newDirectoryStream(folders.running(), "*.record")) {
                    Path file = files.iterator().next();
                    Files.delete(file);
                    Files.createDirectory(file);
                }
                assertThat(observer.others()).containsExactly(record);
            }
            assertThat(observer.others()).isEmpty();
        }
    }

    @Test
    void a_syntax_error_affects_only_its_contact_and_does_not_prevent_a_removal() throws IOException {
        contacts(ANN + "cut = \"12D\n" + BOB);
        assertThat(Contacts.read(environment).all()).containsOnlyKeys("ann", "bob");
        assertThat(run("contacts", "remove", "bob").exitCode()).isZero();
        assertThat(Contacts.read(environment).all()).containsOnlyKeys("ann");
    }

    @Test
    @Tag("system")
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void root_writes_nothing_into_the_profile_of_another_user() throws IOException {
        Files.setAttribute(Files.createFile(folders.identityFile()), "unix:uid", 4321);
        for (String line : List.of(
                "up",
                "init",
                "host",
                "seed --listen 127.0.0.1:0",
                "topic news --bootstrap 127.0.0.1:1",
                "contacts add ann " + ID)) {
            assertThat(run(line.split(" ")).err()).as(line).contains("without sudo");
        }
        assertThat(folders.data().toFile().list()).containsExactly("identity.key");
    }
}
