package dev.starling.cli.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import dev.starling.cli.ShortTempDirFactory;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code starling space}, its keepers and its chat, on loopback. */
@Timeout(120)
final class SpaceCommandsTest {
    private final Path root;
    private final List<Running> started = new ArrayList<>();
    private final User ann;
    private final User bob;
    private final User operator;
    private String seed = "";

    SpaceCommandsTest(@TempDir(factory = ShortTempDirFactory.class) Path root) {
        this.root = root;
        ann = new User("Ann");
        bob = new User("Bob");
        operator = new User("Operator");
    }

    private final class User {
        final Path home;
        final String name;
        final String id;

        User(String name) {
            this.name = name;
            home = root.resolve(name);
            // Without this setting, init would choose the public network.
            configure("bootstrap = [\"127.0.0.1:1\"]\n");
            cli().call("init");
            configure("# no seed\n");
            id = field(ok("id --json"), "peerId");
        }

        void configure(String toml) {
            try {
                Files.writeString(Files.createDirectories(home).resolve("config.toml"), toml);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Cli cli() {
            return new Cli().variables(Map.of("STARLING_HOME", home.toString(), "HOME", home.toString(), "USER", name));
        }

        Result call(String line, String input) {
            return cli().reads(input).call(line.split(" "));
        }

        String ok(String line) {
            return ok(line, "");
        }

        String ok(String line, String input) {
            Result result = call(line, input);
            assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
            return result.out();
        }

        Running start(String line, String readyText) {
            return start(cli(), line, readyText);
        }

        Running start(Cli cli, String line, String readyText) {
            Running running = cli.start(line.split(" "));
            started.add(running);
            running.until(readyText, Duration.ofSeconds(15));
            return running;
        }
    }

    private static String field(String output, String key) {
        return String.valueOf(
                Json.object(output.lines().findFirst().orElseThrow()).get(key));
    }

    private void stop(Running running) throws InterruptedException {
        started.remove(running);
        assertThat(running.stop().exitCode()).isEqualTo(130);
    }

    @AfterEach
    void stopAll() throws InterruptedException {
        for (Running running : started.reversed()) {
            running.stop();
        }
    }

    private void startSeed(String options) {
        Running running = operator.start("seed --listen 127.0.0.1:0 --all --json" + options, "listening");
        seed = "127.0.0.1:" + field(running.firstLine(), "port");
        List.of(ann, bob).forEach(user -> user.configure("bootstrap = [\"" + seed + "\"]\n"));
    }

    /** Bob joins while Ann's {@code up} runs, which is returned. */
    private Running family(String role) {
        Running up = ann.start("up", "up as");
        ann.ok("space create family");
        bob.ok("space join", ann.ok("space invite family Bob --role " + role));
        return up;
    }

    @Test
    void a_guest_joins_with_a_link_from_stdin_through_the_inviters_up() {
        ann.start("up", "up as");
        assertThat(ann.ok("space list")).isEmpty();
        assertThat(ann.home.resolve("spaces.d")).doesNotExist();

        Result created = ann.call("space create family", "");
        assertThat(created.out()).contains("starling-space:");
        assertThat(created.err()).contains("only once", "offline");
        assertThat(bob.ok("space join", ann.ok("space invite family Bob"))).contains("family: writer");

        assertThat(ann.ok("space show family --timeout 1s"))
                .contains("Ann: administrator", ann.id + "  this one", "Bob: writer", bob.id + "  not connected")
                .doesNotContain("invited");
        assertThat(ann.ok("status")).containsPattern("space +\\w{8}  family: administrator");
    }

    @Test
    @Tag("system")
    void a_change_that_no_other_device_has_confirmed_fails() {
        family("writer");

        Result unconfirmed = ann.call("space role family Bob reader --timeout 1s", "");

        assertThat(unconfirmed.exitCode()).isEqualTo(1);
        assertThat(unconfirmed.out()).contains("confirmed by: no other device");
        assertThat(unconfirmed.err()).contains("stored here");
    }

    @Test
    @Tag("system")
    void members_that_are_never_online_together_chat_through_a_seed_that_keeps_their_space() throws Exception {
        startSeed(" --keep-allow " + ann.id);
        String id = field(ann.ok("space create family --json"), "id");
        assertThat(ann.ok("space add-keeper family " + seed)).contains("confirmed by: keeper");
        String link = ann.ok("space invite family Bob");

        assertThat(bob.call("space join --timeout 3s", link).err()).contains("waits for the key");
        ann.ok("chat --space family", "dinner at eight\n");
        bob.ok("space join", link);
        Running reading = bob.start("chat --space family", "Ann  dinner at eight");
        stop(reading);

        assertThat(operator.ok("space list --seed")).startsWith(id.substring(0, 8) + "  keeper, ");
        assertThat(operator.ok("status")).contains(id.substring(0, 8)).doesNotContain("family");
        operator.ok("space delete --seed " + id.substring(0, 8));
        assertThat(operator.ok("space list --seed")).isEmpty();
    }

    @Test
    @Tag("system")
    void a_seed_keeps_nothing_by_default() {
        startSeed("");
        ann.ok("space create family");

        Result refused = ann.call("space add-keeper family --timeout 1s " + seed, "");

        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("--keep-allow " + ann.id);
        assertThat(operator.ok("space list --seed")).isEmpty();
    }

    @Test
    @Tag("system")
    void up_keeps_the_spaces_of_a_contact_within_its_quota() {
        startSeed("");
        bob.ok("contacts add ann " + ann.id);
        ann.ok("contacts add nas " + bob.id);
        bob.start("up --keep-allow ann --keep-limit 20KiB", "can now reach");
        ann.ok("space create family");

        assertThat(ann.ok("space add-keeper family nas")).contains("confirmed by: nas");
        assertThat(bob.ok("space list")).contains("keeper").doesNotContain("family");
        Result tooMuch = ann.call("chat --space family --timeout 2s", "x".repeat(30_000) + "\n");
        assertThat(tooMuch.exitCode()).isEqualTo(1);
        assertThat(tooMuch.err()).contains("quota");
    }

    @Test
    @Tag("system")
    void a_code_admits_another_own_device() throws InterruptedException {
        startSeed("");
        ann.ok("space create family");
        Running inviting = ann.cli().start("space invite family --device --code --json".split(" "));

        assertThat(bob.ok("space join " + field(inviting.firstLine(), "code"))).contains("administrator");

        Result invited = inviting.end();
        assertThat(invited.exitCode()).as(invited.err()).isZero();
        assertThat(invited.out()).contains("Ann has joined with the device " + bob.id);
    }

    @Test
    @Tag("system")
    void a_chat_serves_the_other_commands_and_moves_to_up_and_back() throws Exception {
        ann.ok("space create family");
        try (PipedOutputStream keys = new PipedOutputStream()) {
            Running chat = ann.start(ann.cli().reads(new PipedInputStream(keys)), "chat --space family", "you are Ann");
            ann.ok("chat --space family", "before up\n");
            chat.until("Ann  before up");

            Running up = ann.start("up", "up as");
            Eventually.passes(() -> assertThat(ann.ok("status")).contains("family: administrator"));
            ann.ok("chat --space family", "through up\n");
            chat.until("Ann  through up");
            stop(up);

            keys.write("after up\n".getBytes(StandardCharsets.UTF_8));
            keys.flush();
            ann.start("chat --space family", "Ann  after up");
            assertThat(chat.until("through up")).containsOnlyOnce("before up");
        }
    }

    @Test
    @Tag("system")
    void a_reader_reads_but_is_told_that_it_cannot_write() {
        startSeed("");
        family("reader");
        ann.call("chat --space family --timeout 1s", "hello\n");

        Result writing = bob.call("chat --space family", "me too\n");

        assertThat(writing.exitCode()).isEqualTo(1);
        assertThat(writing.out()).contains("Ann  hello");
        assertThat(writing.err()).contains("not sent", "its role is READER");
    }

    @Test
    @Tag("system")
    void a_withdrawn_link_admits_no_guest() {
        ann.start("up", "up as");
        ann.ok("space create family");
        String link = ann.ok("space invite family Bob --uses 2 --expires 1h");
        assertThat(ann.ok("space show family")).contains("invited Bob: writer, 2 left");

        ann.ok("space withdraw family Bob");

        assertThat(bob.call("space join", link).err()).contains("withdrawn");
    }

    @Test
    @Tag("system")
    void a_member_that_leaves_is_gone_for_the_others_and_has_no_copy() {
        startSeed("");
        family("writer");

        assertThat(bob.ok("space leave family")).contains("confirmed by: Ann", "deleted");

        assertThat(bob.ok("space list")).isEmpty();
        assertThat(ann.ok("space show family")).doesNotContain("Bob");
        assertThat(ann.call("space leave family", "").err()).contains("no administrator");
    }

    @Test
    @Tag("system")
    void an_administrator_restores_what_a_demoted_writer_wrote_while_it_was_offline() throws Exception {
        startSeed("");
        stop(family("writer"));
        bob.call("chat --space family --timeout 1s", "written offline\n");
        ann.call("space role family Bob reader --timeout 1s", "");
        Running up = ann.start("up", "can now reach");
        assertThat(bob.ok("space show family")).contains("Bob: reader");
        up.until("starling space restore");

        assertThat(ann.call("space restore family --timeout 1s " + bob.id, "").out())
                .contains("restored");

        ann.ok("space remove family --timeout 1s " + bob.id.substring(0, 14));
        assertThat(ann.ok("space compact family --discard-withdrawn")).contains("compacted");
        ann.start("chat --space family", "Bob  written offline");
        assertThat(bob.ok("space show family --timeout 2s")).contains("family: removed");
    }

    @Test
    @Tag("system")
    void the_recovery_link_upholds_a_removal_and_admits_through_a_member_that_it_does_not_name() throws Exception {
        startSeed("");
        String recovery = field(ann.ok("space create family --json"), "recoveryLink");
        Running up = ann.start("up", "can now reach");
        bob.ok("space join", ann.ok("space invite family Bob --role administrator"));
        stop(up);
        bob.start("up", "can now reach");
        operator.configure("bootstrap = [\"" + seed + "\"]\n");

        assertThat(operator.ok("space join --member " + bob.id, recovery)).contains("administrator");

        bob.call("space remove family Ann --timeout 1s", "");
        assertThat(bob.call("space uphold family --timeout 1s " + ann.id, recovery)
                        .out())
                .contains("upheld the removal");
        assertThat(bob.call("space uphold family --timeout 1s " + operator.id, recovery)
                        .err())
                .contains("has not removed");
    }

    @Test
    @Tag("system")
    void two_spaces_with_one_name_need_their_ids() {
        String id = field(ann.ok("space create family --json"), "id");
        ann.ok("space create family");

        assertThat(ann.call("space delete family", "").err()).contains("more than one space", id.substring(0, 8));
        ann.ok("space delete " + id.substring(0, 8));
        assertThat(ann.ok("space list").lines()).hasSize(1);
    }
}
