package dev.starling.study.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gnutella and Napster as their users have them. */
@Timeout(60)
class SharingCommandsTest {
    private static final Pattern ADDRESS = Pattern.compile("(127\\.0\\.0\\.1:[0-9]+)");

    @TempDir
    private Path folder;

    private Path music;

    @BeforeEach
    void music() throws IOException {
        music = Files.createDirectories(folder.resolve("music/old"));
        Files.writeString(music.resolve("Für Elise.ogg"), "la la ".repeat(50_000));
        Files.writeString(music.resolve("empty.ogg"), "");
    }

    private static String address(Running running) throws InterruptedException {
        Matcher address = ADDRESS.matcher(running.firstLine());
        assertThat(address.find()).isTrue();
        return address.group(1);
    }

    @Test
    void a_file_of_a_shared_folder_is_found_and_fetched_by_gnutella() throws Exception {
        Running owner = new Cli().start("gnutella", folder.resolve("music").toString(), "--listen", "127.0.0.1:0");
        String at = address(owner);
        String[] search = {
            "gnutella",
            "--connect",
            at,
            "--listen",
            "127.0.0.1:0",
            "--output",
            folder.toString(),
            "--search",
            "elise",
            "--get",
            "--json"
        };
        Result found = Cli.run(search);
        assertThat(found.exitCode()).as(found.err()).isZero();
        assertThat(found.lines()).anyMatch(line -> line.startsWith("{\"event\":\"found\",\"number\":1"));
        assertThat(found.lines().getLast()).contains("\"event\":\"received\"", "\"checked\":true");
        assertThat(folder.resolve("Für Elise.ogg")).hasSameTextualContentAs(music.resolve("Für Elise.ogg"));
        Result again = Cli.run(search);
        assertThat(again.lines().getLast()).as("nothing is replaced").contains("Für Elise (2).ogg");
        Result ended = owner.stop();
        assertThat(ended.err()).contains("empty.ogg is empty", "a peer has downloaded Für Elise.ogg");
        assertThat(ended.exitCode()).isEqualTo(130);
    }

    private Result gnutella(Cli cli) {
        return cli.call("gnutella", music.toString(), "--listen", "127.0.0.1:0");
    }

    @Test
    void hidden_files_are_shared_only_on_request() throws IOException {
        assertThat(gnutella(new Cli().reads("quit\n")).err()).doesNotContain("hidden");
        Files.writeString(music.resolve(".env"), "a");
        Files.writeString(Files.createDirectories(music.resolve("code/.git")).resolve("config"), "b");
        Result result = gnutella(new Cli().reads("quit\n"));
        assertThat(result.err()).containsOnlyOnce("2 hidden entries are left out, such as .env;");
        assertThat(result.out()).contains("sharing 1 file");
        Result all =
                new Cli().reads("quit\n").call("gnutella", music.toString(), "--listen", "127.0.0.1:0", "--hidden");
        assertThat(all.out()).contains("sharing 3 files");
    }

    @Test
    void only_a_session_on_a_terminal_names_its_commands() {
        assertThat(gnutella(new Cli().types("peers\nquit\n")).err())
                .containsOnlyOnce("type search WORDS, get N, peers or quit");
        assertThat(gnutella(new Cli().reads("peers\nquit\n")).err()).doesNotContain("type search");
    }

    @ParameterizedTest
    @Tag("system")
    @CsvSource({"gnutella, --connect, 64", "napster, --server, 100"})
    void a_search_that_reaches_the_limit_suggests_a_narrower_one(String command, String option, int limit)
            throws Exception {
        for (int i = 1; i <= limit + 1; i++) {
            // Long names spread the results over several QueryHits.
            Files.writeString(music.resolve((i < limit ? "piano" : "cello") + " sonata " + "x".repeat(100) + i), "la");
        }
        Running hub = command.equals("napster")
                ? new Cli().start(command, "--serve", "--listen", "127.0.0.1:0")
                : new Cli().start(command, music.toString(), "--listen", "127.0.0.1:0");
        String at = address(hub);
        Optional<Running> owner = command.equals("napster")
                ? Optional.of(new Cli()
                        .start(command, music.toString(), option, at, "--listen", "127.0.0.1:0", "--nick", "anna"))
                : Optional.empty();
        owner.ifPresent(running -> running.until("joined"));
        Result typed =
                new Cli().reads("search piano\nsearch sonata\n").call(command, option, at, "--listen", "127.0.0.1:0");
        if (owner.isPresent()) {
            owner.get().stop();
        }
        hub.stop();
        assertThat(typed.exitCode()).as(typed.err()).isZero();
        assertThat(typed.lines()).filteredOn(line -> line.contains("sonata")).hasSize(2 * limit - 1);
        assertThat(typed.err())
                .containsOnlyOnce("limit of " + limit + " results")
                .contains("narrow the search");
    }

    @ParameterizedTest
    @CsvSource({"gnutella, --connect, cannot connect", "napster, --server, unreachable"})
    void a_failed_connection_is_stated_once(String command, String option, String failure) throws Exception {
        Running stopped = new Cli().start("napster", "--serve", "--listen", "127.0.0.1:0");
        String at = address(stopped);
        stopped.stop();
        Running client = new Cli().start(command, option, at, "--listen", "127.0.0.1:0");
        client.until("retrying periodically");
        assertThat(client.stop().err())
                .containsOnlyOnce(failure)
                .containsOnlyOnce(at)
                .doesNotContain("/ip4/");
    }

    /** A Napster server confirms no offer. */
    private static void untilOffered(String server, int files) {
        AtomicInteger attempts = new AtomicInteger();
        Eventually.passes(() -> {
            String nick = "clara" + attempts.getAndIncrement();
            Result result = Cli.run("napster", "--server", server, "--nick", nick, "--search", "elise");
            assertThat(result.lines()).filteredOn(line -> line.endsWith("anna")).hasSize(files);
        });
    }

    @Test
    @Tag("system")
    void what_is_typed_is_done_and_what_failed_stands_in_the_exit_code() throws Exception {
        Running server = new Cli().start("napster", "--serve", "--listen", "127.0.0.1:0");
        String at = address(server);
        Running owner =
                new Cli().start("napster", folder.resolve("music").toString(), "--server", at, "--nick", "anna");
        owner.until("joined");
        untilOffered(at, 1);
        Result typed = new Cli()
                .reads("search elise\nget 1\npeers\nget 7\nwhistle\n")
                .call("napster", "--server", at, "--nick", "berta", "--output", folder.toString());
        assertThat(typed.exitCode()).as(typed.err()).isEqualTo(1);
        assertThat(typed.out()).contains("1  Für Elise.ogg", "anna", "saved: ");
        assertThat(typed.err())
                .contains(
                        "only the file's length was checked",
                        "the server 127.0.0.1",
                        "not \"7\"",
                        "no command \"whistle\"");
        Result taken = Cli.run("napster", "--server", at, "--nick", "anna", "--search", "elise");
        assertThat(taken.exitCode()).isEqualTo(1);
        assertThat(taken.err()).contains("refused the login", "that nick is already logged in");
        owner.stop();
        server.stop();
    }

    @Test
    @Tag("system")
    void the_same_search_finds_the_same_again_under_its_number() throws Exception {
        Files.createDirectories(folder.resolve("music/new"));
        Files.writeString(folder.resolve("music/new/Für Elise.ogg"), "another one");
        Running server = new Cli().start("napster", "--serve", "--listen", "127.0.0.1:0");
        String at = address(server);
        Running owner =
                new Cli().start("napster", folder.resolve("music").toString(), "--server", at, "--nick", "anna");
        owner.until("joined");
        untilOffered(at, 2);
        Result typed = new Cli()
                .reads("search elise\nsearch " + "x".repeat(3_000) + "\nsearch \"elise\" new\nget 1\nget 2\n")
                .call("napster", "--server", at, "--output", folder.toString());
        assertThat(typed.exitCode()).as(typed.err()).isEqualTo(1);
        assertThat(typed.err()).contains("cannot search for that: the payload of a message must be at most 2048 bytes");
        assertThat(typed.out().lines().filter(line -> line.endsWith("anna")))
                .containsExactly(
                        "1  Für Elise.ogg  11 B  anna",
                        "2  Für Elise.ogg  292.97 KiB  anna",
                        "1  Für Elise.ogg  11 B  anna");
        assertThat(folder.resolve("Für Elise.ogg")).hasContent("another one");
        assertThat(folder.resolve("Für Elise (2).ogg")).hasSameTextualContentAs(music.resolve("Für Elise.ogg"));
        owner.stop();
        server.stop();
    }

    @Test
    @Tag("slow")
    @Tag("system")
    void a_search_that_finds_nothing_fails() throws Exception {
        Running alone = new Cli().start("gnutella", "--listen", "127.0.0.1:0");
        Result nothing =
                Cli.run("gnutella", "--connect", address(alone), "--listen", "127.0.0.1:0", "--search", "elise");
        assertThat(nothing.exitCode()).isEqualTo(1);
        assertThat(nothing.err()).contains("no results for \"elise\"");
        alone.stop();
    }
}
