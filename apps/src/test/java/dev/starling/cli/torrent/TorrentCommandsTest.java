package dev.starling.cli.torrent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.metainfo.Bencode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code starling torrent create}, {@code seed} and {@code get} over loopback sockets. */
@Timeout(60)
final class TorrentCommandsTest {
    @Test
    void a_created_torrent_is_downloaded_from_its_seeder(@TempDir Path folder) throws Exception {
        byte[] content = new byte[100_000];
        new SplittableRandom(1).nextBytes(content);
        String original = Files.write(folder.resolve("original.bin"), content).toString();
        String torrent = folder.resolve("original.torrent").toString();
        Path copy = folder.resolve("copy.bin");

        Result created = Cli.run("torrent", "create", original, "--output", torrent);
        assertThat(created.exitCode()).as(created.err()).isZero();

        Running seeder = new Cli().start(onLoopback("torrent", "seed", torrent, "--files", original));
        String address = "127.0.0.1:" + Json.object(seeder.firstLine()).get("port");
        Result downloaded =
                Cli.run(onLoopback("torrent", "get", torrent, "--peer", address, "--output", copy.toString()));

        assertThat(seeder.stop().exitCode()).isEqualTo(130);
        assertThat(downloaded.exitCode()).as(downloaded.err()).isZero();
        assertThat(Json.object(downloaded.lines().getLast())).containsEntry("event", "received");
        assertThat(copy).hasBinaryContent(content);
    }

    @Test
    @Tag("system")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void odd_names_and_links_are_saved_reported_and_found_again(@TempDir Path folder) throws Exception {
        String files =
                "d6:lengthi1e4:pathl0:1:aeed6:lengthi1e4:pathl1:aeed4:attr1:l4:pathl6:lateste12:symlink pathl1:aee";
        byte[] info = Bencode.table(Map.of(
                "name", Bencode.text("System R1/beta2"),
                "piece length", Bencode.number(16_384),
                "pieces", Bencode.bytes(Hashes.sha1(new byte[] {'1', '2'})),
                "files", ("l" + files + "e").getBytes(StandardCharsets.US_ASCII)));
        String torrent = Files.write(folder.resolve("odd.torrent"), Bencode.table(Map.of("info", info)))
                .toString();
        Path source = Files.createDirectory(folder.resolve("source"));
        Files.writeString(source.resolve("a"), "1");
        Files.writeString(source.resolve("a (2)"), "2");

        Running seeder = new Cli().start(onLoopback("torrent", "seed", torrent, "--files", source.toString()));
        Map<String, Object> seeding = Json.object(seeder.firstLine());
        String peer = "<localhost:" + seeding.get("port") + ">";
        String pasted = " " + seeding.get("infoHash") + " ";
        Result first = Cli.run(onLoopback("torrent", "get", pasted, "--peer", peer, "--output", folder.toString()));
        seeder.stop();
        Result second = Cli.run(onLoopback("torrent", "get", torrent, "--output", folder.toString()));

        assertThat(first.exitCode()).as(first.err()).isZero();
        assertThat(first.err()).contains("\"System R1_beta2\"", "\"/a\" is read as \"a\"", "is saved as \"a (2)\"");
        assertThat(folder.resolve("System R1_beta2/a (2)")).hasContent("2");
        assertThat(folder.resolve("System R1_beta2/latest")).isSymbolicLink().hasContent("1");
        assertThat(Json.object(second.lines().getLast()))
                .containsEntry("kept", 1L)
                .containsEntry("keptBytes", 2L);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void an_unfinished_download_is_not_completed_through_a_linked_subfolder(@TempDir Path folder) throws Exception {
        Path album = Files.createDirectories(folder.resolve("album/songs")).getParent();
        Files.writeString(album.resolve("cover"), "c".repeat(1 << 20));
        Files.writeString(album.resolve("songs/first"), "music");
        String torrent = folder.resolve("album.torrent").toString();
        assertThat(Cli.run("torrent", "create", album.toString(), "--output", torrent)
                        .exitCode())
                .isZero();
        Path elsewhere = Files.move(album.resolve("songs"), folder.resolve("elsewhere"));
        Files.delete(elsewhere.resolve("first"));
        Files.createSymbolicLink(album.resolve("songs"), elsewhere);

        Result refused = Cli.run(onLoopback("torrent", "get", torrent, "--output", folder.toString()));

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.out() + refused.err()).contains("songs is a symbolic link");
        assertThat(elsewhere).isEmptyDirectory();
    }

    @Test
    void a_tracker_may_be_pasted_and_name_a_container(@TempDir Path folder) throws Exception {
        String original = Files.writeString(folder.resolve("a"), "a").toString();
        Path torrent = folder.resolve("a.torrent");

        Result created = Cli.run(
                "torrent",
                "create",
                original,
                "--output",
                torrent.toString(),
                "--tracker",
                "<http://my_tracker:8000/a>");

        assertThat(created.exitCode()).as(created.err()).isZero();
        assertThat(Files.readString(torrent, StandardCharsets.ISO_8859_1)).contains("24:http://my_tracker:8000/a");
    }

    @Test
    @Tag("system")
    void a_pasted_command_yields_its_link_whose_peers_may_have_host_names(@TempDir Path folder) throws Exception {
        String original = Files.writeString(folder.resolve("a"), "content").toString();
        String torrent = folder.resolve("a.torrent").toString();
        Cli.run("torrent", "create", original, "--output", torrent);
        Running seeder = new Cli().start(onLoopback("torrent", "seed", torrent, "--files", original));
        Map<String, Object> seeding = Json.object(seeder.firstLine());
        String pasted = "starling torrent get '" + seeding.get("magnet") + "&x.pe=no-port&x.pe=localhost:"
                + seeding.get("port") + "'";

        Result result = Cli.run(onLoopback(
                "torrent",
                "get",
                pasted,
                "--private",
                "--output",
                folder.resolve("b").toString()));
        seeder.stop();

        assertThat(result.err()).contains("skipping the peer x.pe=no-port of the magnet link");
        assertThat(folder.resolve("b")).hasContent("content");
        assertThat(Cli.run(onLoopback("torrent", "get", pasted + " --seed")).err())
                .contains("its --seed would be lost");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void create_warns_about_executable_files_and_keeps_the_info_hash(@TempDir Path folder) throws Exception {
        Path set = Files.createDirectory(folder.resolve("set"));
        Path script = Files.writeString(set.resolve("run.sh"), "true");
        Result plain = Cli.run(
                "torrent", "create", set.toString(), "-o", folder.resolve("1").toString());
        assertThat(script.toFile().setExecutable(true)).isTrue();

        Result executable = Cli.run(
                "torrent", "create", set.toString(), "-o", folder.resolve("2").toString());

        assertThat(plain.err()).doesNotContain("executable");
        assertThat(executable.err()).contains("does not record the executable bit of \"run.sh\";");
        assertThat(folder.resolve("2")).hasSameBinaryContentAs(folder.resolve("1"));
    }

    @Test
    @Tag("system")
    void mismatched_pieces_are_reported_with_their_files(@TempDir Path folder) throws Exception {
        Path set = Files.createDirectory(folder.resolve("set"));
        for (String name : List.of("a", "b", "c", "d", "e")) {
            Files.writeString(set.resolve(name), name.repeat(16_384));
        }
        String torrent = folder.resolve("set.torrent").toString();
        Cli.run("torrent", "create", set.toString(), "--output", torrent);

        Files.writeString(set.resolve("b"), "x".repeat(16_384));
        assertThat(Cli.run(onLoopback("torrent", "seed", torrent, "--files", set.toString()))
                        .err())
                .contains("1 of 5 pieces does not match the torrent (in \"b\");");

        for (String name : List.of("c", "d", "e")) {
            Files.writeString(set.resolve(name), "x".repeat(16_384));
        }
        String[] get = onLoopback("torrent", "get", torrent, "--output", folder.toString());
        String four = "4 of 5 pieces do not match the torrent (in \"b\", \"c\", \"d\" and 1 more file);";
        assertThat(Cli.run(get).err()).contains(four);
        Files.delete(set.resolve("e"));
        assertThat(Cli.run(get).err()).contains(four);
    }

    @Test
    void errors_name_the_value_and_the_remedy(@TempDir Path folder) throws Exception {
        String text = Files.writeString(folder.resolve("not-in-the-current-folder"), "text")
                .toString();
        String empty = Files.createDirectory(folder.resolve("in")).toString();
        String torrent = folder.resolve("t").toString();
        Cli.run("torrent", "create", text, "--output", torrent);

        assertThat(Cli.run(onLoopback("torrent", "get", text)).err())
                .contains(text, "it does not begin with a bencoded dictionary; specify a valid .torrent file");
        assertThat(Cli.run(onLoopback("torrent", "get", empty)).err()).contains("is a folder, not a torrent file");
        assertThat(Cli.run(onLoopback("torrent", "get", "magnet:?xt=urn:btih:c12fe1"))
                        .err())
                .contains("info hash \"c12fe1\" (6 characters) is invalid: expected 40 hexadecimal digits");
        assertThat(Cli.run(onLoopback("torrent", "seed", torrent)).err())
                .contains("not-in-the-current-folder\" does not exist", "--files PATH");
        assertThat(Cli.run("torrent", "create", empty).err())
                .contains("cannot create a torrent from \"in\": the folder has no file with any data");
    }

    /** Without {@code --no-dht} the commands would contact public bootstrap nodes. */
    private static String[] onLoopback(String... arguments) {
        return Stream.concat(
                        Stream.of(arguments), Stream.of("--host", "127.0.0.1", "--port", "0", "--no-dht", "--json"))
                .toArray(String[]::new);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void a_new_torrent_has_only_the_visible_files_inside_the_folder(@TempDir Path folder) throws Exception {
        Path holiday = Files.createDirectory(folder.resolve("holiday"));
        Files.writeString(holiday.resolve("photo"), "a");
        Files.writeString(holiday.resolve(".env"), "b");
        Files.createSymbolicLink(holiday.resolve("outside"), Files.writeString(folder.resolve("tax"), "c"));
        Path plain = folder.resolve("plain.torrent");
        Path all = folder.resolve("all.torrent");

        Result first = Cli.run("torrent", "create", holiday.toString(), "--output", plain.toString(), "--json");
        Result second = Cli.run(
                "torrent", "create", holiday.toString(), "--output", all.toString(), "--hidden", "--follow-links");

        assertThat(first.exitCode()).isEqualTo(1);
        assertThat(first.out()).contains("\"ok\":false");
        assertThat(plain).content(StandardCharsets.ISO_8859_1).contains("photo").doesNotContain(".env", "outside");
        assertThat(second.exitCode()).as(second.err()).isZero();
        assertThat(all).content(StandardCharsets.ISO_8859_1).contains("photo", ".env", "outside");
    }
}
