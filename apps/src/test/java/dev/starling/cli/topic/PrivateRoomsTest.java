package dev.starling.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** With default options, a room admits only those who were invited, and outlasts its command. */
@Tag("system")
@Timeout(120)
class PrivateRoomsTest {
    @TempDir
    private Path folder;

    /** A running member, with the secret and the address of its invitation. */
    private record Member(Running chat, String secret, String address) {}

    private Cli as(String user) {
        return new Cli().variable("STARLING_HOME", folder.resolve(user).toString());
    }

    private Cli invited(String user, Member host) {
        return new Cli()
                .variables(Map.of("STARLING_HOME", folder.resolve(user).toString(), "STARLING_SECRET", host.secret()));
    }

    private static Member join(Cli cli) {
        Running chat = cli.start("chat", "kitchen", "--json");
        String invitation = String.valueOf(Json.object(chat.firstLine()).get("invitation"));
        assertThat(invitation).matches("STARLING_SECRET=[a-z2-7]{26} starling chat kitchen --bootstrap .+");
        String[] words = invitation.split("[ =]", -1);
        return new Member(chat, words[1], words[6]);
    }

    private static Result write(Cli cli, String line, Member host, String timeout) {
        return cli.reads(line + "\n").call("chat", "kitchen", "--bootstrap", host.address(), "--timeout", timeout);
    }

    private static void writeAlone(Cli cli, String line) {
        Result result = cli.reads(line + "\n").call("chat", "kitchen", "--timeout", "100ms");
        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("The lines are stored");
    }

    @Test
    void the_name_admits_nobody_and_the_invitation_is_needed_only_once() throws InterruptedException {
        Member ann = join(as("ann"));
        assertThat(write(invited("ben", ann), "first visit", ann, "30s").exitCode())
                .isZero();
        assertThat(write(as("ben"), "second visit", ann, "30s").exitCode()).isZero();

        Result uninvited = write(as("eve"), "uninvited", ann, "1s");
        assertThat(uninvited.exitCode()).isOne();
        assertThat(uninvited.out()).isEmpty();
        assertThat(ann.chat().stop().out())
                .contains("first visit", "second visit")
                .doesNotContain("uninvited");
    }

    @Test
    void after_an_invitation_to_another_room_of_the_same_name_the_name_alone_selects_neither()
            throws InterruptedException {
        writeAlone(as("ben"), "only for me");
        Member ann = join(as("ann"));
        assertThat(write(invited("ben", ann), "for ann", ann, "30s").err()).contains("another room named kitchen");
        assertThat(ann.chat().stop().out()).doesNotContain("only for me");

        Result ambiguous = write(as("ben"), "for whom?", ann, "1s");
        assertThat(ambiguous.exitCode()).isOne();
        assertThat(ambiguous.err()).contains("there are 2 rooms of this name");
    }

    @Test
    void a_room_is_stored_and_a_message_is_new_only_in_the_first_run_that_prints_it() throws InterruptedException {
        Member ann = join(as("ann"));
        write(invited("ben", ann), "soup", ann, "30s");
        ann.chat().until("soup");
        assertThat(ann.chat().stop().out()).contains("\"new\":true");

        Member again = join(as("ann"));
        assertThat(again.secret()).isEqualTo(ann.secret());
        assertThat(again.chat().until("soup")).contains("\"id\":", "\"new\":false");
        again.chat().stop();
    }

    @Test
    void what_two_commands_of_one_user_have_stored_separately_is_merged() throws InterruptedException {
        Member first = join(as("ann"));
        writeAlone(as("ann"), "in the second copy");
        first.chat().stop();

        Member later = join(as("ann"));
        assertThat(later.chat().until("in the second copy")).containsOnlyOnce("in the second copy");
        later.chat().stop();
    }

    @Test
    void a_room_is_listed_until_it_is_deleted_which_is_refused_while_it_is_in_use() throws InterruptedException {
        writeAlone(as("ann"), "soup");
        Member ann = join(as("ann"));
        assertThat(as("ann").call("rooms", "--delete", "kitchen").err()).contains("in use");
        ann.chat().stop();
        assertThat(as("ann").call("rooms").out()).startsWith("kitchen ");

        assertThat(as("ann").call("rooms", "--delete", "kitchen").exitCode()).isZero();
        assertThat(folder.resolve("ann/rooms.d")).isEmptyDirectory();
        assertThat(as("ann").call("rooms", "--delete", "kitchen").exitCode()).isOne();
    }

    @Test
    void an_ephemeral_room_stores_no_message() {
        Result result = as("ann").reads("soup\n").call("chat", "kitchen", "--ephemeral", "--timeout", "100ms");
        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("not stored");
        assertThat(as("ann")
                        .reads("/quit\n")
                        .call("chat", "kitchen", "--commands")
                        .out())
                .isEmpty();
    }

    @Test
    void the_first_private_room_in_a_state_folder_starts_with_the_open_room_of_its_name() throws InterruptedException {
        String state = folder.resolve("state").toString();
        writeAlone(as("ann"), "the name already has a secret");
        as("ann").reads("soup\n").call("chat", "kitchen", "--open", "--state", state, "--timeout", "100ms");
        Running chat = as("ann").start("chat", "kitchen", "--state", state, "--json");
        assertThat(chat.until("soup")).contains("STARLING_SECRET=");
        chat.stop();
    }

    @Test
    void a_state_folder_opens_its_room_without_the_profile() throws InterruptedException {
        String state = folder.resolve("state").toString();
        as("ann").reads("soup\n").call("chat", "kitchen", "--state", state, "--timeout", "100ms");
        Running chat = as("restored").start("chat", "kitchen", "--state", state, "--json");
        assertThat(chat.until("soup")).contains("\"text\":\"soup\"");
        chat.stop();
    }

    @Test
    void options_that_contradict_each_other_or_would_expose_the_secret_are_refused() {
        assertThat(new Cli()
                        .variable("STARLING_SECRET", "s")
                        .call("chat", "a", "--open")
                        .exitCode())
                .isEqualTo(2);
        assertThat(as("ann").call("chat", "a", "--ephemeral", "--state", "b").exitCode())
                .isEqualTo(2);
        assertThat(as("ann")
                        .call("cursors", "--public-url", "http://example.org")
                        .err())
                .contains("unencrypted");
    }

    private String idOf(String user, String access) {
        return as(user).call("rooms", "--json")
                .out()
                .lines()
                .map(Json::object)
                .filter(room -> access.equals(room.get("access")))
                .map(room -> String.valueOf(room.get("id")))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void rooms_of_one_name_are_listed_apart_and_deleted_one_at_a_time() throws InterruptedException {
        writeAlone(as("ben"), "only for me");
        String own = idOf("ben", "private");
        as("ben").reads("for all\n").call("chat", "kitchen", "--open", "--timeout", "100ms");
        Cli guest = new Cli()
                .variables(
                        Map.of("STARLING_HOME", folder.resolve("ben").toString(), "STARLING_SECRET", "a".repeat(26)));
        writeAlone(guest, "for the others");
        assertThat(as("ben").call("rooms", "--delete", "kitchen").exitCode()).isOne();
        assertThat(as("ben").call("rooms").out().lines()).hasSize(3);

        assertThat(as("ben").call("rooms", "--delete", "kitchen", "--id", own).exitCode())
                .isZero();
        Member invited = join(as("ben"));
        assertThat(invited.chat().until("for the others")).doesNotContain("only for me");
        invited.chat().stop();

        as("ben").call("rooms", "--delete", "kitchen", "--id", idOf("ben", "private"));
        assertThat(as("ben").call("rooms").out().lines())
                .singleElement()
                .asString()
                .contains(idOf("ben", "open"));
        Member fresh = join(as("ben"));
        assertThat(fresh.secret()).isNotEqualTo(invited.secret());
        fresh.chat().stop();
    }
}
