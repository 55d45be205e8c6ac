package dev.starling.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import dev.starling.internal.host.platform.Platform;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code send} and {@code get} on real sockets of this machine, with a seed that serves both. */
@Timeout(60)
class SendCommandsTest {
    private static Running seed;
    private static List<String> servers;

    @TempDir
    private Path folder;

    @BeforeAll
    static void a_seed_serves() throws InterruptedException {
        seed = new Cli()
                .start("seed", "--ephemeral", "--listen", "127.0.0.1:0", "--mailbox", "0", "--transit", "0", "--json");
        Map<String, Object> told = Json.object(seed.firstLine());
        servers = List.of(
                "--relay-url",
                (String) told.get("mailbox"),
                "--transit-helper",
                (String) told.get("transit"),
                "--json");
    }

    @AfterAll
    static void it_ends_in_order() throws InterruptedException {
        Result result = seed.stop();
        assertThat(result.exitCode()).as(result.err()).isEqualTo(130);
    }

    private static String[] command(String... words) {
        return Stream.concat(Stream.of(words), servers.stream()).toArray(String[]::new);
    }

    private static String code(Running sending) throws InterruptedException {
        return (String) Json.object(sending.firstLine()).get("code");
    }

    @Test
    void a_folder_arrives_as_it_was() throws IOException, InterruptedException {
        Path given = Files.createDirectories(folder.resolve("nest/sub"));
        Files.writeString(given.resolve("egg.txt"), "blue");
        Files.createDirectories(folder.resolve("nest/empty"));
        Running sending = new Cli().start(command("send", folder.resolve("nest").toString()));
        Path target = folder.resolve("copy");
        Result got = new Cli().call(command("get", code(sending), "--output", target.toString()));
        assertThat(got.exitCode()).as(got.err()).isZero();
        assertThat(Json.object(got.lines().getLast()))
                .containsEntry("path", target.toString())
                .containsEntry("bytes", 4L);
        assertThat(target.resolve("sub/egg.txt")).hasContent("blue");
        assertThat(target.resolve("empty")).isEmptyDirectory();
        Result sent = sending.end();
        assertThat(sent.exitCode()).as(sent.err()).isZero();
        assertThat(Json.object(sent.lines().getLast())).containsEntry("event", "sent");
        assertThat(sent.err())
                .contains("starling get --relay-url " + servers.get(1) + " --transit-helper " + servers.get(3));
    }

    /** Sends a folder with a link inside it and one that leads out, and returns the results of the sender and the receiver. */
    private List<Result> sendWithLinks(String option) throws IOException, InterruptedException {
        Path project = folder.resolve("project");
        Files.writeString(
                Files.createDirectories(project.resolve("releases/v2")).resolve(".env"), "data");
        Files.createSymbolicLink(project.resolve("current"), Path.of("releases/v2"));
        Files.createSymbolicLink(project.resolve("out"), Files.writeString(folder.resolve("tax"), "private"));
        Running sending = new Cli().start(command("send", project.toString(), option));
        Result got = new Cli()
                .call(command(
                        "get", code(sending), "--output", folder.resolve("copy").toString()));
        assertThat(Files.readSymbolicLink(folder.resolve("copy/current"))).hasToString("releases/v2");
        assertThat(folder.resolve("copy/current/.env")).hasContent("data");
        return List.of(sending.end(), got);
    }

    @Test
    @Tag("system")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void an_omission_fails_both_sides_after_the_rest_has_arrived() throws IOException, InterruptedException {
        for (Result side : sendWithLinks("--to=1")) {
            assertThat(side.exitCode()).as(side.err()).isEqualTo(1);
            assertThat(side.out()).contains("\"ok\":false,\"omitted\":[\"out (a link that leads out of the folder)\"]");
        }
        assertThat(folder.resolve("copy/out")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"--allow-omissions, false", "--follow-links, true"})
    @Tag("system")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void the_sender_may_accept_an_omission_or_follow_the_link(String option, boolean arrives)
            throws IOException, InterruptedException {
        for (Result side : sendWithLinks(option)) {
            assertThat(side.exitCode()).as(side.err()).isZero();
            assertThat(side.out()).contains("\"ok\":true");
        }
        assertThat(Files.exists(folder.resolve("copy/out"))).isEqualTo(arrives);
    }

    @Test
    @Tag("system")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void the_summary_names_an_accepted_omission() throws IOException, InterruptedException {
        assertThat(sendWithLinks("--allow-omissions").getFirst().out())
                .contains("\"ok\":true,\"omitted\":[\"out (a link that leads out of the folder)\"]");
    }

    @Test
    @Tag("system")
    void several_files_arrive_in_one_folder() throws IOException, InterruptedException {
        Path trip = Files.createDirectories(folder.resolve("trip"));
        Path one = Files.writeString(trip.resolve("one.txt"), "1");
        Path two = Files.writeString(trip.resolve("two.txt"), "2");
        Running sending = new Cli().start(command("send", one.toString(), two.toString()));
        Path there = Files.createDirectories(folder.resolve("there"));
        Result got = new Cli().call(command("get", code(sending), "--output", there.toString()));
        assertThat(got.exitCode()).as(got.err()).isZero();
        assertThat(Json.object(got.lines().getFirst()))
                .containsEntry("name", "trip")
                .containsEntry("files", 2L);
        assertThat(there.resolve("trip/one.txt")).hasContent("1");
        assertThat(there.resolve("trip/two.txt")).hasContent("2");
        assertThat(sending.end().exitCode()).isZero();
    }

    @Test
    @Tag("system")
    void what_exists_is_not_replaced_and_the_advice_can_be_followed_with_the_same_code()
            throws IOException, InterruptedException {
        Path file = Files.writeString(folder.resolve("egg.txt"), "blue");
        Path target = Files.writeString(folder.resolve("taken.txt"), "mine");
        Running sending = new Cli().start(command("send", file.toString()));
        String code = code(sending);
        Result got = new Cli().call(command("get", code, "--output", target.toString()));
        Path beside = folder.resolve("taken (2).txt");
        assertThat(got.exitCode()).isEqualTo(1);
        assertThat(got.err())
                .contains(
                        "taken.txt already exists",
                        "--output " + Platform.current().quote(beside.toString()),
                        "The code is still valid");
        assertThat(new Cli()
                        .call(command("get", code, "--output", beside.toString()))
                        .exitCode())
                .isZero();
        assertThat(target).hasContent("mine");
        assertThat(beside).hasContent("blue");
        assertThat(sending.end().err()).contains("the name is taken there");
    }

    @Test
    @Tag("system")
    void a_place_is_looked_at_before_the_code_is_used_and_a_slash_means_a_folder()
            throws IOException, InterruptedException {
        Path file = Files.writeString(folder.resolve("egg.txt"), "blue");
        Running sending = new Cli().start(command("send", file.toString()));
        String code = code(sending);
        Result nowhere = new Cli().call(command("get", code, "--output", folder + "/new/nest"));
        assertThat(nowhere.err()).contains("there is no folder");
        assertThat(nowhere.lines()).noneMatch(line -> line.contains("offer"));
        assertThat(new Cli()
                        .call(command("get", code, "--output", folder + "/new/nest/"))
                        .exitCode())
                .isZero();
        assertThat(folder.resolve("new/nest/egg.txt")).hasContent("blue");
        assertThat(sending.end().exitCode()).isZero();
    }

    @Test
    @Tag("system")
    void a_text_is_printed() throws InterruptedException {
        Running sending = new Cli().start(command("send", "--text", "under the mat"));
        Result got = new Cli().call(command("get", code(sending)));
        assertThat(Json.object(got.lines().getLast())).containsEntry("text", "under the mat");
        assertThat(sending.end().exitCode()).isZero();
    }

    @Test
    @Tag("system")
    void a_server_that_is_not_there_is_named() {
        Result result = new Cli().call("send", "--text", "x", "--relay-url", "ws://127.0.0.1:9/v1", "--timeout", "2s");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("ws://127.0.0.1:9/v1", "--relay-url", "--page");
    }

    @Test
    @Tag("system")
    void a_browser_fetches_it_from_a_page_and_leaves_something_there() throws IOException, InterruptedException {
        Path egg = Files.writeString(folder.resolve("egg.txt"), "blue");
        Path into = Files.createDirectories(folder.resolve("into"));
        Running sending =
                new Cli().start("send", egg.toString(), "--page", "--port", "0", "--into", into.toString(), "--json");
        String first = sending.firstLine();
        Map<String, Object> page = Json.object(first);
        assertThat(page).as(first).containsKey("port");
        String root = "http://127.0.0.1:" + page.get("port");
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest enter = HttpRequest.newBuilder(URI.create(root + "/enter"))
                    .header("X-Starling", "page")
                    .POST(HttpRequest.BodyPublishers.ofString((String) page.get("code")))
                    .build();
            String told = http.send(enter, HttpResponse.BodyHandlers.ofString()).body();
            String key = root + "/k/" + told.replaceAll("(?s)^key=([^&]*)&.*", "$1");
            HttpRequest leave = HttpRequest.newBuilder(URI.create(key + "/leave?name=nest.txt&bytes=4&from=0"))
                    .PUT(HttpRequest.BodyPublishers.ofString("hay!"))
                    .build();
            assertThat(http.send(leave, HttpResponse.BodyHandlers.ofString()).body())
                    .isEqualTo("nest.txt");
            HttpRequest fetch = HttpRequest.newBuilder(URI.create(key + "/0")).build();
            assertThat(http.send(fetch, HttpResponse.BodyHandlers.ofString()).body())
                    .isEqualTo("blue");
        }
        Result sent = sending.end();
        assertThat(sent.exitCode()).as(sent.err()).isZero();
        assertThat(into.resolve("nest.txt")).hasContent("hay!");
        assertThat(sent.lines().stream().map(line -> (String) Json.object(line).get("event")))
                .containsExactly("page", "left", "given", "sent");
    }

    @Test
    @Tag("system")
    void after_the_download_the_page_takes_uploads_until_its_visitor_is_done()
            throws IOException, InterruptedException {
        Path egg = Files.writeString(folder.resolve("egg.txt"), "blue");
        Running sending =
                new Cli().start("send", egg.toString(), "--page", "--port", "0", "--into", folder.toString(), "--json");
        Map<String, Object> page = Json.object(sending.firstLine());
        String root = "http://127.0.0.1:" + page.get("port");
        String told = request("POST", root + "/enter?stays=1", (String) page.get("code"));
        String key = root + "/k/" + told.replaceAll("(?s)^key=([^&]*)&.*", "$1");
        assertThat(request("GET", key + "/0", "")).isEqualTo("blue");
        // Nothing shows that a command has not ended, so the test outwaits the pause after a transfer.
        Thread.sleep(1500);
        assertThat(request("PUT", key + "/leave?name=nest.txt&bytes=4&from=0", "hay!"))
                .isEqualTo("nest.txt");
        request("POST", key + "/done", "");
        Result sent = sending.end();
        assertThat(sent.exitCode()).as(sent.err()).isZero();
        assertThat(sent.err()).contains("until its visitors press Done");
    }

    private static String request(String method, String url, String body) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                    .header("X-Starling", "page")
                    .method(method, HttpRequest.BodyPublishers.ofString(body))
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    @Test
    @Tag("system")
    void a_page_is_served_under_an_allowed_public_name_only() throws IOException, InterruptedException {
        Running sending = new Cli().start("send", "--page", "--port", "0", "--allow-host", "files.test", "--json");
        int port = ((Number) Json.object(sending.firstLine()).get("port")).intValue();
        assertThat(requestPage(port, "files.test")).startsWith("HTTP/1.1 200 ");
        assertThat(requestPage(port, "other.test")).startsWith("HTTP/1.1 403 ").contains("--allow-host");
        sending.stop();
        assertThat(new Cli()
                        .call("send", "--page", "--allow-host", "https://files.test")
                        .err())
                .contains("without a scheme or port");
    }

    private static String requestPage(int port, String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getByName("127.0.0.1"), port)) {
            String request = "GET / HTTP/1.1\r\nHost: " + host + "\r\nOrigin: https://" + host + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    @Tag("system")
    void what_was_uploaded_is_counted_once() throws IOException, InterruptedException {
        Path file = Files.write(folder.resolve("film"), new byte[1 << 20]);
        Running sending = new Cli().start(command("send", file.toString()));
        Result got = new Cli().call(command("get", code(sending), "--output", folder + "/copy"));
        assertThat(got.exitCode()).as(got.err()).isZero();
        assertThat((Long) Json.object(sending.end().lines().getLast()).get("uploaded"))
                .isBetween(1L << 20, 3L << 19);
    }

    private static String[] withoutJson(String... words) {
        return Stream.of(command(words)).filter(word -> !word.equals("--json")).toArray(String[]::new);
    }

    @Test
    @Tag("system")
    void a_text_reaches_a_pipe_unchanged() throws InterruptedException {
        Running sending = new Cli().reads("one\r\n\ttwo\r\n").start(command("send", "--text", "-"));
        assertThat(new Cli().call(withoutJson("get", code(sending))).out()).isEqualTo("one\r\n\ttwo\r\n");
        assertThat(sending.end().exitCode()).isZero();
    }

    @Test
    void a_text_that_is_not_utf8_is_refused() {
        Result result = new Cli()
                .reads(new ByteArrayInputStream(new byte[] {'G', 'r', (byte) 0xfc}))
                .call(command("send", "--text", "-"));
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("not valid UTF-8", "as a file");
    }

    @Test
    @Tag("system")
    void binary_data_goes_from_stdin_to_stdout() throws InterruptedException {
        byte[] data = {0, (byte) 0xff, '\r', '\n'};
        Running sending = new Cli()
                .variable("TMPDIR", folder.toString())
                .reads(new ByteArrayInputStream(data))
                .start(command("send", "-"));
        Cli receiver = new Cli().variable("TMPDIR", folder.toString());
        Result got = receiver.call(withoutJson("get", code(sending), "--output", "-"));
        assertThat(got.exitCode()).as(got.err()).isZero();
        assertThat(receiver.outBytes()).isEqualTo(data);
        assertThat(sending.end().exitCode()).isZero();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    @Tag("system")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions.")
    void a_private_folder_stays_private_and_its_new_name_is_reported() throws IOException, InterruptedException {
        Path diary = Files.createDirectory(folder.resolve(".diary"));
        Files.writeString(diary.resolve("may.txt"), "x");
        Files.setPosixFilePermissions(diary, PosixFilePermissions.fromString("rwx------"));
        Running sending = new Cli().start(command("send", diary.toString()));
        Result got = new Cli().call(command("get", code(sending), "--output", folder + "/there/"));
        assertThat(got.err()).contains("\".diary\" is saved as \"diary\"");
        assertThat(Files.getPosixFilePermissions(folder.resolve("there/diary")))
                .isEqualTo(Files.getPosixFilePermissions(diary));
        assertThat(sending.end().exitCode()).isZero();
    }

    @Test
    @Tag("slow")
    @Tag("system")
    void the_mailbox_server_is_dialed_again_without_an_explicit_timeout() throws IOException, InterruptedException {
        try (ServerSocket restarting = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            restarting.setSoTimeout(30_000);
            Cli.Running send = new Cli()
                    .start("send", "--text", "x", "--relay-url", "ws://127.0.0.1:" + restarting.getLocalPort() + "/v1");
            try {
                restarting.accept().close();
                restarting.accept().close();
            } finally {
                send.stop();
            }
        }
    }
}
