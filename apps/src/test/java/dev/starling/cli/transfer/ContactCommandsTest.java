package dev.starling.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Json;
import dev.starling.cli.ShortTempDirFactory;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;

/** Files and messages between two users who have their own profiles and one seed, on loopback. */
@NullMarked
class ContactCommandsTest {
    private final Path folder;
    private final Path inbox;
    private final String photo;
    private final Deque<Cli.Running> running = new ArrayDeque<>();

    /** A stopped command does not wait for its tasks, so one may still create a lock file while the folder is deleted. */
    ContactCommandsTest(
            @TempDir(
                            factory = ShortTempDirFactory.class,
                            deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
                    Path folder)
            throws IOException {
        this.folder = folder;
        inbox = folder.resolve("inbox");
        photo = Files.writeString(folder.resolve("photo.jpg"), "pixels").toString();
    }

    @BeforeEach
    void pairTwoMachines() {
        Cli.Running seed = start("seed", "seed", "--listen", "127.0.0.1:0", "--relay", "--mailbox", "0", "--json");
        String address = String.valueOf(((List<?>) field(seed.firstLine(), "relay")).getFirst());
        as("desktop").call("init", address);
        as("laptop").call("init", address);
        introduce("desktop", "laptop");
        introduce("laptop", "desktop");
    }

    @AfterEach
    void stop() throws InterruptedException {
        while (!running.isEmpty()) {
            running.pop().stop();
        }
    }

    private void introduce(String user, String other) {
        String ticket = String.valueOf(field(as(other).call("id", "--json").out(), "ticket"));
        assertThat(as(user).call("contacts", "add", other, ticket).exitCode()).isZero();
    }

    private Cli as(String user) {
        return new Cli().variable("STARLING_HOME", folder.resolve(user).toString());
    }

    private Cli.Running start(String user, String... arguments) {
        running.push(as(user).start(arguments));
        return running.getFirst();
    }

    private static Object field(String line, String name) {
        return Json.object(line).getOrDefault(name, "");
    }

    private Cli.Running up(String user) {
        Cli.Running up = start(user, "up", "--json");
        up.until("\"listening\"");
        return up;
    }

    private Cli.Running upWithInbox() {
        Cli.Running up = start("desktop", "up", "--inbox", inbox.toString(), "--inbox-limit", "10KiB", "--json");
        up.until("\"listening\"");
        return up;
    }

    private Cli.Result sendPhoto() {
        return as("laptop").call("send", photo, "--to", "desktop", "--timeout", "20s");
    }

    @Test
    void an_inbox_saves_each_transfer_under_a_free_name_until_it_is_full() {
        Cli.Running up = upWithInbox();
        assertThat(sendPhoto().out()).isEqualTo("photo.jpg has arrived at desktop\n");
        assertThat(up.until("\"received\"")).contains("\"from\":\"laptop\"");
        assertThat(sendPhoto().exitCode()).isZero();
        assertThat(inbox.resolve("photo (2).jpg")).hasContent("pixels");

        Cli.Result third = sendPhoto();
        assertThat(third.exitCode()).isOne();
        assertThat(third.err()).contains("desktop has refused", "--inbox-limit");
    }

    @Test
    @Tag("system")
    void send_waits_until_get_runs_beside_an_expose() throws InterruptedException {
        start("desktop", "expose", "9", "--name", "discard", "--allow", "laptop", "--json")
                .until("\"reached\"");
        Cli.Running send = as("laptop").start("send", photo, "--to", "desktop", "--json");
        assertThat(send.until("\"waiting\"")).contains("not-receiving");
        Path target = folder.resolve("renamed.jpg");
        assertThat(as("desktop")
                        .call("get", "--from", "laptop", "-o", target.toString())
                        .exitCode())
                .isZero();
        assertThat(send.end().out()).contains("\"sent\"", "\"to\":\"desktop\"");
        assertThat(target).hasContent("pixels");
    }

    @Test
    @Tag("system")
    void get_takes_precedence_over_the_inbox_and_pipes_work_through_up() throws InterruptedException {
        upWithInbox();
        up("laptop");
        Cli.Running get = as("desktop").start("get", "--from", "laptop", "-o", "-");
        Eventually.holds(() -> get.notes().contains("waiting for files"));
        assertThat(as("laptop")
                        .reads("piped")
                        .call("send", "-", "--to", "desktop")
                        .exitCode())
                .isZero();
        assertThat(get.end().out()).isEqualTo("piped");
        assertThat(inbox).isEmptyDirectory();
    }

    @Test
    @Tag("system")
    void a_sender_that_is_not_a_contact_is_told_so() {
        as("desktop").call("contacts", "remove", "laptop");
        upWithInbox();
        Cli.Result refused = sendPhoto();
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains("desktop does not have you as a contact");
        assertThat(inbox).isEmptyDirectory();
    }

    @Test
    void a_message_to_an_absent_contact_is_reported_and_up_delivers_it_later() {
        Cli.Result alone = as("laptop").reads("hello\n").call("chat", "--with", "desktop", "--timeout", "100ms");
        assertThat(alone.exitCode()).isOne();
        assertThat(alone.err()).contains("1 message is not delivered to desktop", "only while 'starling up'");

        up("laptop");
        Cli.Running reader = start("desktop", "chat", "--with", "laptop", "--json");
        assertThat(reader.until("hello")).contains("\"from\":\"laptop\"", "\"new\":true");
    }

    @Test
    @Tag("system")
    void up_stores_a_message_for_the_next_chat_and_the_history_survives() {
        up("desktop");
        assertThat(as("laptop")
                        .reads("one\ntwo\n")
                        .call("chat", "--with", "desktop")
                        .exitCode())
                .isZero();
        assertThat(start("desktop", "chat", "--with", "laptop").until("two")).contains("laptop  two");
        assertThat(start("laptop", "chat", "--with", "desktop", "--json").until("two"))
                .contains("\"own\":true", "\"delivered\":true");
    }

    @Test
    @Tag("system")
    void a_room_that_is_named_after_a_contact_warns_and_suggests_the_private_chat() {
        Cli.Running room = start("laptop", "chat", "desktop", "--json");
        room.until("\"joined\"");
        assertThat(room.notes()).contains("this is a room", "starling chat --with desktop");
    }

    @Test
    void mistakes_name_the_right_command() {
        assertUsage("starling send PATH --to desktop", "send", photo, "desktop");
        assertUsage("starling send PATH --to desktop", "send", photo, "desktop:");
        assertUsage("starling get --from desktop", "get", "desktop");
        assertUsage("there is no contact \"deskop\" (there are: desktop)", "send", photo, "--to", "deskop");
        assertUsage("starling chat --with desktop", "send", "--text", "hello", "--to", "desktop");
        assertUsage("--page does not apply", "send", photo, "--to", "desktop", "--page");
        assertUsage("without a code", "get", "7-crossover-clockwork", "--from", "desktop");
        assertUsage("has no room", "chat", "kitchen", "--with", "desktop");
        assertUsage("requires --inbox", "up", "--inbox-limit", "1GiB");
    }

    private void assertUsage(String advice, String... arguments) {
        Cli.Result result = as("laptop").call(arguments);
        assertThat(result.err()).contains(advice);
        assertThat(result.exitCode()).isEqualTo(2);
    }
}
