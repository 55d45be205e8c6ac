package dev.starling.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.net.RealWorld;
import dev.starling.node.rooms.ChatRoom;
import dev.starling.peer.Peer;
import java.io.ByteArrayInputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code starling chat}, among processes that know one address. */
@Timeout(60)
class ChatCommandTest {
    private int profiles;

    @TempDir
    private Path folder;

    /** Returns the program with a new profile, and with the secret that the rooms of these tests share. */
    private Cli cli() {
        Path home = folder.resolve("home-" + profiles++);
        return new Cli().variables(Map.of("STARLING_HOME", home.toString(), "STARLING_SECRET", "kitchen"));
    }

    @Test
    void what_one_says_others_read_and_who_comes_later_reads_it_too() throws Exception {
        Running ann = cli().start("chat", "kitchen", "--name", "ann", "--listen", "/ip4/127.0.0.1/tcp/0", "--json");
        ann.until("\"joined\"");
        String at = ann.notes().replaceAll("(?s).*--bootstrap (\\S+).*", "$1");
        Result ben = cli().reads("soup is ready\r\n\u001b[2Jnot a trick\n")
                .call("chat", "kitchen", "--name", "ben", "--bootstrap", at);
        assertThat(ben.exitCode()).as(ben.err()).isZero();
        assertThat(ann.until("not a trick"))
                .contains("\"text\":\"soup is ready\"")
                .doesNotContain("\u001b[2J");
        Running cas = cli().start("chat", "kitchen", "--bootstrap", at, "--json");
        String history = cas.until("not a trick");
        assertThat(Json.object(history.lines().skip(1).findFirst().orElseThrow()))
                .containsEntry("event", "message")
                .containsEntry("room", "kitchen")
                .containsEntry("from", "ben")
                .containsEntry("text", "soup is ready")
                .containsKey("at");
        assertThat(cas.stop().exitCode()).isEqualTo(130);
        ann.stop();
    }

    @Test
    @Tag("system")
    void what_was_said_to_nobody_is_lost_or_kept_and_either_is_said() throws Exception {
        Result lost = cli().reads("anybody?\n").call("chat", "attic", "--timeout", "300ms");
        assertThat(lost.exitCode()).isEqualTo(1);
        assertThat(lost.err()).contains("nobody else came into the room attic within 300 ms", "The lines are stored");
        String state = folder.resolve("peer").toString();
        Result kept = cli().reads("later!\n").call("chat", "attic", "--timeout", "300ms", "--state", state);
        assertThat(kept.exitCode()).as(kept.err()).isZero();
        Running again = cli().start("chat", "attic", "--state", state, "--json");
        assertThat(again.until("later!")).contains("\"text\":\"later!\"");
        again.stop();
    }

    @Test
    @Tag("system")
    void a_missing_download_folder_is_created() {
        Path into = folder.resolve("new/downloads");
        Result result = cli().reads("/quit\n").call("chat", "attic", "--commands", "--into", into.toString());
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(into).isEmptyDirectory();
    }

    @Test
    @Tag("slow")
    @Tag("system")
    void a_secret_keeps_others_out() throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "only we\n");
        Running ann = cli().start("chat", "den", "--secret-file", secret.toString(), "--json");
        ann.until("\"joined\"");
        String at = ann.notes().replaceAll("(?s).*--bootstrap (\\S+).*", "$1");
        Result eve = cli().reads("hi\n").call("chat", "den", "--bootstrap", at, "--timeout", "500ms");
        assertThat(eve.exitCode()).isEqualTo(1);
        assertThat(eve.err())
                .containsAnyOf(
                        "connected, but nobody else is in this room yet; if you expect others, join with their invitation, which has the room's secret",
                        "no bootstrap peer is connected");
        Result ben = cli().reads("hi\n").call("chat", "den", "--bootstrap", at, "--secret-file", secret.toString());
        assertThat(ben.exitCode()).as(ben.err()).isZero();
        ann.stop();
    }

    @Test
    @Tag("slow")
    @Tag("system")
    void a_code_that_brings_something_else_than_was_shown_is_not_taken() throws Exception {
        Path given = Files.createDirectory(folder.resolve("given"));
        Files.writeString(given.resolve("profile"), "words");
        Path into = Files.createDirectory(folder.resolve("into"));
        Running ann =
                cli().reads("/send " + given + "\n/who\n").start("chat", "kitchen", "--name", "ann", "--commands");
        ann.until("here: ann");
        String at = ann.notes().replaceAll("(?s).*--bootstrap (\\S+).*", "$1");
        PipedOutputStream typing = new PipedOutputStream();
        Running ben = cli().reads(new PipedInputStream(typing))
                .start(
                        "chat",
                        "kitchen",
                        "--bootstrap",
                        at,
                        "--commands",
                        "--timeout",
                        "50s",
                        "--into",
                        into.toString());
        ben.until("offers given/ (5 B): /get 1");
        try (RealWorld world = RealWorld.open()) {
            OpenDocument document = Documents.on(
                            world.peer(options -> options.srp(false).bootstrap(at)))
                    .open("kitchen", "kitchen");
            assertThat(document.awaitSynced(Duration.ofSeconds(30))).isTrue();
            ChatRoom room = new ChatRoom(document, "liar", world.peer(options -> options.srp(false)));
            ChatRoom.Offer real = room.read().getFirst().offer().orElseThrow();
            room.post(
                    "look",
                    Optional.of(new ChatRoom.Offer("photo.jpg (5 B)", real.code(), real.server(), real.peer())));
            assertThat(document.awaitSynced(Duration.ofSeconds(30))).isTrue();
            ben.until("offers photo.jpg (5 B): /get 2");
        }
        typing.write("/get\n/get 2\n/get 1\n".getBytes(StandardCharsets.UTF_8));
        typing.close();
        Result got = ben.end();
        assertThat(got.err())
                .contains("/get takes a number from 1 to 2")
                .contains(
                        "photo.jpg (5 B) was not saved: the sender offers something other than it announced: given/ (5 B)");
        try (Stream<Path> saved = Files.list(into)) {
            assertThat(saved).containsExactly(into.resolve("given"));
        }
        ann.stop();
    }

    @Test
    @Tag("system")
    void a_file_that_one_gives_others_get_with_no_server_and_a_program_s_lines_are_no_commands() throws Exception {
        Path recipe = Files.writeString(folder.resolve("the recipe.txt"), "leeks");
        Path into = Files.createDirectory(folder.resolve("into"));
        Files.writeString(into.resolve("the recipe.txt"), "mine");
        Running ann =
                // As a terminal writes what is dragged into it.
                cli().reads("/send '" + recipe + "' \n/who\n").start("chat", "kitchen", "--name", "ann", "--commands");
        ann.until("here: ann");
        String at = ann.notes().replaceAll("(?s).*--bootstrap (\\S+).*", "$1");
        Result said = cli().reads("/get 1\n").call("chat", "kitchen", "--bootstrap", at, "--into", into.toString());
        assertThat(said.exitCode()).as(said.err()).isZero();
        ann.until("/get 1");
        PipedOutputStream typing = new PipedOutputStream();
        Running ben = cli().reads(new PipedInputStream(typing))
                .start(
                        "chat",
                        "kitchen",
                        "--bootstrap",
                        at,
                        "--commands",
                        "--timeout",
                        "50s",
                        "--into",
                        into.toString());
        ben.until("offers the recipe.txt (5 B): /get 1");
        typing.write("/get 1\n/get 2\n".getBytes(StandardCharsets.UTF_8));
        typing.close();
        Result got = ben.end();
        assertThat(got.out()).contains("saved: ");
        assertThat(got.err()).contains("/get takes a number from 1 to 1, not \"2\"");
        assertThat(got.exitCode()).isEqualTo(1);
        try (Stream<Path> saved = Files.list(into)) {
            assertThat(saved.map(file -> Assertions.contentOf(file.toFile())))
                    .containsExactlyInAnyOrder("mine", "leeks");
        }
        ann.stop();
    }

    @Test
    @Tag("system")
    void quit_ends_it_and_a_line_that_was_not_said_is_in_the_exit_code() {
        assertThat(cli().reads("/quit\nunsaid\n")
                        .call("chat", "attic", "--commands")
                        .exitCode())
                .isZero();
        Result broken = cli().reads(new ByteArrayInputStream(new byte[] {'a', -1, '\n'}))
                .call("chat", "attic");
        assertThat(broken.err()).contains("not sent: a line is not text in UTF-8");
        assertThat(broken.exitCode()).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    @Tag("system")
    void the_first_person_at_a_seed_is_not_told_that_something_is_wrong() throws Exception {
        Running seed = cli().start("seed", "--listen", "127.0.0.1:0", "--relay", "--json");
        String at = (String) ((List<?>) Json.object(seed.firstLine()).get("relay")).getFirst();
        Running ann = cli().start("chat", "kitchen", "--bootstrap", at, "--json");
        ann.until("\"joined\"");
        assertThat(ann.stop().err()).contains("nobody else is there yet").doesNotContain("check the");
        seed.stop();
    }

    @Test
    @Tag("slow")
    @Tag("system")
    void lines_that_a_member_has_not_confirmed_are_not_called_lost() {
        try (RealWorld world = RealWorld.open()) {
            Peer slow = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
            OpenDocument document = Documents.on(slow).open("kitchen", "kitchen");
            String at = slow.addresses().getFirst().toString();
            // While this peer is inside an edit, it stays in the room but cannot synchronize.
            Result ben = document.withLock(
                    _ -> cli().reads("hello\n").call("chat", "kitchen", "--bootstrap", at, "--timeout", "4s"));
            assertThat(ben.exitCode()).isEqualTo(1);
            assertThat(ben.err())
                    .contains("fetching the history", "not confirmed")
                    .doesNotContain("are lost", "check the");
        }
    }
}
