package dev.starling.cli.torrent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.testing.Eventually;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code torrent get} with a web server that ignores ranges. The torrent {@code set} has the files 0, 1 and 2. */
@Tag("system")
class TorrentSourcesTest {
    private static final int PIECE = 16_384;
    private static final int FILE = 50_000;

    private final byte[] content = new byte[3 * FILE];
    private final Map<String, byte[]> served = new ConcurrentHashMap<>();
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final String web = "http://127.0.0.1:" + server.getLocalPort();
    private final Path folder;
    /** The web seed responds once this is complete. */
    private volatile CompletableFuture<Boolean> seedReady = CompletableFuture.completedFuture(true);

    TorrentSourcesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
    }

    @BeforeEach
    void serve() {
        new SplittableRandom(1).nextBytes(content);
        IntStream.range(0, 3).forEach(index -> served.put("/my files/set/" + index, file(index)));
        Thread.ofVirtual().start(() -> {
            while (!server.isClosed()) {
                try {
                    Socket socket = server.accept();
                    Thread.ofVirtual().start(() -> answerAndClose(socket));
                } catch (IOException closed) {
                    // The test is over.
                }
            }
        });
    }

    private void answerAndClose(Socket socket) {
        try (socket) {
            answer(socket);
        } catch (IOException closed) {
            // The client has closed its socket.
        }
    }

    private void answer(Socket socket) throws IOException {
        List<String> head = new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList();
        String path = head.isEmpty()
                ? ""
                : URI.create(head.getFirst().split(" ", 3)[1]).getPath();
        if (path.startsWith("/my files/")) {
            seedReady.join();
        }
        String status = served.containsKey(path) ? "200 OK" : "403 Forbidden";
        socket.getOutputStream().write(("HTTP/1.0 " + status + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream()
                .write(served.getOrDefault(
                        path, Bencode.table(Map.of("failure reason", Bencode.text("passkey unknown")))));
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private byte[] file(int index) {
        return Arrays.copyOfRange(content, index * FILE, (index + 1) * FILE);
    }

    private byte[] torrent(Map<String, byte[]> more) {
        ByteArrayOutputStream hashes = new ByteArrayOutputStream();
        for (int at = 0; at < content.length; at += PIECE) {
            hashes.writeBytes(Hashes.sha1(Arrays.copyOfRange(content, at, Math.min(content.length, at + PIECE))));
        }
        List<byte[]> files = Stream.of("0", "1", "2")
                .map(name -> Bencode.table(
                        Map.of("length", Bencode.number(FILE), "path", Bencode.list(List.of(Bencode.text(name))))))
                .toList();
        Map<String, byte[]> all = new HashMap<>(more);
        all.put(
                "info",
                Bencode.table(Map.of(
                        "name",
                        Bencode.text("set"),
                        "piece length",
                        Bencode.number(PIECE),
                        "pieces",
                        Bencode.bytes(hashes.toByteArray()),
                        "files",
                        Bencode.list(files))));
        return Bencode.table(all);
    }

    private static String[] command(String... arguments) {
        return Stream.concat(
                        Stream.of(arguments),
                        Stream.of("--host", "127.0.0.1", "--port", "0", "--no-dht", "--private", "--json"))
                .toArray(String[]::new);
    }

    private Result getFromWebSeed() {
        served.put("/a b.torrent", torrent(Map.of("url-list", Bencode.text(web + "/my files/"))));
        return Cli.run(command("torrent", "get", web + "/a b.torrent", "--output", folder.toString()));
    }

    private void assertComplete(Result result) {
        assertThat(result.exitCode()).as(result.err()).isZero();
        IntStream.range(0, 3)
                .forEach(index -> assertThat(folder.resolve("set/" + index)).hasBinaryContent(file(index)));
    }

    @Test
    void the_seventh_web_seed_is_used_and_failures_are_reported_without_passwords() throws InterruptedException {
        List<byte[]> seeds = IntStream.range(0, 7)
                .mapToObj(i -> Bencode.text(web + (i < 6 ? "/gone" + i : "/my files/")))
                .toList();
        String tracker = web.replace("//", "//ann:secret@") + "/announce";
        served.put("/t", torrent(Map.of("url-list", Bencode.list(seeds), "announce", Bencode.text(tracker))));
        seedReady = new CompletableFuture<>();

        Cli.Running download = new Cli().start(command("torrent", "get", web + "/t", "--output", folder.toString()));
        // The download would otherwise race the tracker's response.
        Eventually.passes(() -> assertThat(download.notes()).contains("/gone", "passkey unknown"));
        seedReady.complete(true);
        Result result = download.end();

        assertComplete(result);
        assertThat(List.of(result.err(), result.lines().getLast()))
                .allSatisfy(output -> assertThat(output)
                        .contains("/gone", "ann:***@", "status 403: passkey unknown")
                        .doesNotContain("secret"));
    }

    @Test
    void files_that_another_program_has_begun_are_completed() throws IOException {
        Path set = Files.createDirectory(folder.resolve("set"));
        Files.write(set.resolve("0"), Arrays.copyOf(file(0), 20_000));
        byte[] preallocated = file(1);
        Arrays.fill(preallocated, 0, FILE - 100, (byte) 0);
        Files.write(set.resolve("1"), preallocated);
        Files.writeString(set.resolve("notes"), "mine");

        assertComplete(getFromWebSeed());
        assertThat(set.resolve("notes")).hasContent("mine");
    }

    @Test
    void a_users_file_among_begun_files_is_not_changed() throws IOException {
        Path set = Files.createDirectory(folder.resolve("set"));
        Files.write(set.resolve("0"), file(0));
        Files.writeString(set.resolve("2"), "mine");

        Result result = getFromWebSeed();

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("has other contents than the torrent's file");
        assertThat(set.resolve("2")).hasContent("mine");
    }

    @Test
    void a_magnet_link_names_a_web_seed_and_selects_files() throws Exception {
        byte[] torrent = torrent(Map.of());
        Path file = Files.write(folder.resolve("set.torrent"), torrent);
        Path source = Files.createDirectory(folder.resolve("source"));
        for (int index = 0; index < 3; index++) {
            Files.write(source.resolve(String.valueOf(index)), file(index));
        }
        // The seeder is too slow for anything but the metadata.
        Running seeder = new Cli()
                .start(command(
                        "torrent", "seed", file.toString(), "--files", source.toString(), "--upload-limit", "1KiB"));
        String peer = "127.0.0.1:" + Json.object(seeder.firstLine()).get("port");
        String link = Metainfo.read(torrent).magnet() + "&so=1&ws=" + web + "/my%20files/";

        Result result = Cli.run(command("torrent", "get", link, "--peer", peer, "--output", folder.toString()));
        seeder.stop();

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.lines().getLast()).contains("\"bytes\":50000", "it sends data");
        assertThat(folder.resolve("set").toFile().list()).containsExactly("1");
        assertThat(folder.resolve("set/1")).hasBinaryContent(file(1));
    }

    @Test
    void a_peer_that_the_tracker_lists_by_host_name_is_dialed() throws IOException, InterruptedException {
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            byte[] named =
                    Bencode.table(Map.of("ip", Bencode.text("localhost"), "port", Bencode.number(peer.getLocalPort())));
            served.put("/announce", Bencode.table(Map.of("peers", Bencode.list(List.of(named)))));
            served.put("/t", torrent(Map.of("announce", Bencode.text(web + "/announce"))));
            peer.setSoTimeout(60_000);

            Cli.Running download =
                    new Cli().start(command("torrent", "get", web + "/t", "--output", folder.toString()));
            try (Socket dialed = peer.accept()) {
                assertThat(dialed.getInputStream().read()).isNotNegative();
            } finally {
                download.stop();
            }
        }
    }
}
