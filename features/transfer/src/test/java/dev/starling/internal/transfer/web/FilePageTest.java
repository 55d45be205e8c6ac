package dev.starling.internal.transfer.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.starling.core.IpAddress;
import dev.starling.internal.http.RequestTarget;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.testing.Eventually;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A page for people of the same network, as a browser speaks to it. */
@Timeout(60)
@Tag("system")
class FilePageTest implements FilePage.Listener {
    private static final String CODE = "7-crossover-clockwork";

    @TempDir
    private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    private final byte[] song = new byte[3_000_000];
    private Path given;
    private Path into;
    private FilePage page;

    @BeforeEach
    void open() throws IOException {
        new Random(1).nextBytes(song);
        given = Files.createDirectories(folder.resolve("holiday/täglich"));
        Files.writeString(given.resolve("note.txt"), "blue");
        Files.write(given.resolveSibling("song.ogg"), song);
        into = Files.createDirectories(folder.resolve("into"));
        page = FilePage.open(
                new FilePage.Settings("127.0.0.1", 0, CODE, "nest", into, this),
                LocalContents.of(folder.resolve("holiday")),
                "");
    }

    @AfterEach
    void close() {
        page.close();
    }

    @Override
    public void entered(String who) {
        told.add("entered");
    }

    @Override
    public void downloaded(String what, long bytes, String who) {
        told.add("gave " + what + " " + bytes);
    }

    @Override
    public void hasAll(String who) {
        told.add("has all");
    }

    @Override
    public void uploaded(String where, long bytes, String who) {
        told.add("took " + where + " " + bytes);
    }

    @Override
    public void problem(String what) {
        told.add("problem: " + what);
    }

    private void isTold(String what) throws InterruptedException {
        assertThat(told.poll(20, TimeUnit.SECONDS)).isEqualTo(what);
    }

    private HttpRequest.Builder at(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + page.port() + path));
    }

    private <T> HttpResponse<T> ask(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body)
            throws IOException, InterruptedException {
        return http.send(request.build(), body);
    }

    private HttpResponse<String> say(String code) throws IOException, InterruptedException {
        return ask(
                at("/enter").header("X-Starling", "page").POST(HttpRequest.BodyPublishers.ofString(code)),
                HttpResponse.BodyHandlers.ofString());
    }

    /** What the page is told: about all, then of each file. */
    private List<Map<String, String>> enter() throws IOException, InterruptedException {
        HttpResponse<String> answer = say(CODE);
        assertThat(answer.statusCode()).isEqualTo(200);
        isTold("entered");
        return answer.body()
                .lines()
                .map(line -> RequestTarget.parse("?" + line).query())
                .toList();
    }

    @Test
    void who_has_the_code_sees_what_there_is_and_fetches_it() throws IOException, InterruptedException {
        List<Map<String, String>> all = enter();
        assertThat(all.getFirst())
                .containsEntry("from", "nest")
                .containsEntry("name", "holiday")
                .containsEntry("files", "2");
        String key = "/k/" + all.getFirst().get("key") + "/";
        List<String> names = all.stream().skip(1).map(file -> file.get("path")).toList();
        assertThat(names).containsExactlyInAnyOrder("täglich/note.txt", "song.ogg");

        HttpResponse<byte[]> note =
                ask(at(key + names.indexOf("täglich/note.txt")), HttpResponse.BodyHandlers.ofByteArray());
        assertThat(note.body()).asString().isEqualTo("blue");
        assertThat(note.headers().firstValue("Content-Disposition")).hasValue("attachment; filename*=UTF-8''note.txt");
        isTold("gave täglich/note.txt 4");

        String song = key + names.indexOf("song.ogg");
        HttpResponse<byte[]> end =
                ask(at(song).header("Range", "bytes=1000000-"), HttpResponse.BodyHandlers.ofByteArray());
        assertThat(end.statusCode()).isEqualTo(206);
        assertThat(end.headers().firstValue("Content-Range")).hasValue("bytes 1000000-2999999/3000000");
        assertThat(told).as("a file without its beginning is not whole").isEmpty();
        HttpResponse<byte[]> beginning =
                ask(at(song).header("Range", "bytes=0-999999"), HttpResponse.BodyHandlers.ofByteArray());
        assertThat(beginning.body()).isEqualTo(Arrays.copyOf(this.song, 1_000_000));
        isTold("gave song.ogg 3000000");
        isTold("has all");
        assertThat(ask(at(song).header("Range", "bytes=3000000-"), HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(416);
    }

    @Test
    void a_download_that_broke_off_and_went_on_is_whole() throws IOException, InterruptedException {
        Files.write(given.resolveSibling("film.mkv"), new byte[40_000_000]);
        try (FilePage films = FilePage.open(
                new FilePage.Settings("127.0.0.1", 0, CODE, "nest", into, this),
                LocalContents.of(given.resolveSibling("film.mkv")),
                "")) {
            page.close();
            page = films;
            String film = "/k/" + enter().getFirst().get("key") + "/0";
            int has;
            try (Socket socket = new Socket("127.0.0.1", films.port())) {
                socket.getOutputStream()
                        .write(("GET " + film + " HTTP/1.1\r\nHost: nest\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
                has = socket.getInputStream().readNBytes(7_654_321).length - 1000;
            }
            ask(at(film).header("Range", "bytes=" + has + "-"), HttpResponse.BodyHandlers.discarding());
            isTold("gave film.mkv 40000000");
            isTold("has all");
        }
    }

    @Test
    void an_empty_file_counts_once() throws IOException, InterruptedException {
        Files.createFile(given.resolve("empty"));
        Files.createFile(given.resolve("empty too"));
        try (FilePage two = FilePage.open(
                new FilePage.Settings("127.0.0.1", 0, CODE, "nest", into, this),
                LocalContents.of(List.of(given.resolve("empty"), given.resolve("empty too"))),
                "")) {
            page.close();
            page = two;
            String key = "/k/" + enter().getFirst().get("key") + "/";
            assertThat(has(key + "0") + has(key + "0")).isEmpty();
            isTold("gave empty 0");
            assertThat(has(key + "1")).isEmpty();
            isTold("gave empty too 0");
            isTold("has all");
        }
    }

    @Test
    void all_is_one_zip_file_for_who_wants_that() throws IOException, InterruptedException {
        String key = "/k/" + enter().getFirst().get("key") + "/";
        byte[] zip = ask(at(key + "all.zip"), HttpResponse.BodyHandlers.ofByteArray())
                .body();
        List<String> names = new ArrayList<>();
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(zip))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                names.add(entry.getName());
                if (entry.getName().endsWith(".ogg")) {
                    assertThat(in.readAllBytes()).isEqualTo(song);
                }
            }
        }
        assertThat(names).containsExactlyInAnyOrder("holiday/täglich/", "holiday/täglich/note.txt", "holiday/song.ogg");
        isTold("gave holiday.zip 3000004");
        isTold("has all");
    }

    @Test
    void what_changes_while_it_is_fetched_is_not_given_as_if_it_were_whole() throws IOException, InterruptedException {
        List<Map<String, String>> all = enter();
        int song = all.stream().skip(1).map(file -> file.get("path")).toList().indexOf("song.ogg");
        Files.write(given.resolveSibling("song.ogg"), new byte[3_000_001]);
        assertThat(catchThrowable(() -> ask(
                        at("/k/" + all.getFirst().get("key") + "/" + song), HttpResponse.BodyHandlers.ofByteArray())))
                .isInstanceOf(IOException.class);
        assertThat(told.poll(20, TimeUnit.SECONDS)).startsWith("problem: ").contains("song.ogg");
    }

    private String leaving(String key, String name, long bytes) {
        return "/k/" + key + "/leave?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8) + "&bytes=" + bytes
                + "&modified=1000000000000";
    }

    private String has(String path) throws IOException, InterruptedException {
        return ask(at(path), HttpResponse.BodyHandlers.ofString()).body();
    }

    @Test
    void a_file_that_is_left_goes_on_where_it_broke_off() throws Exception {
        String path = leaving(enter().getFirst().get("key"), "../song ä.ogg", song.length);
        assertThat(has(path)).isEqualTo("0");
        try (Socket socket = new Socket("127.0.0.1", page.port())) {
            OutputStream out = socket.getOutputStream();
            out.write(("PUT " + path + "&from=0 HTTP/1.1\r\nHost: nest\r\nContent-Length: " + song.length + "\r\n\r\n")
                    .getBytes(StandardCharsets.ISO_8859_1));
            out.write(song, 0, 1_234_567);
            Eventually.passes(() -> assertThat(has(path)).isNotEqualTo("0"));
            assertThat(page.isUploading()).isTrue();
        }
        Eventually.passes(() -> assertThat(has(path)).isEqualTo("1234567"));
        HttpResponse<String> rest = ask(
                at(path + "&from=1234567")
                        .PUT(HttpRequest.BodyPublishers.ofByteArray(song, 1_234_567, song.length - 1_234_567)),
                HttpResponse.BodyHandlers.ofString());
        assertThat(rest.statusCode()).isEqualTo(201);
        assertThat(rest.body()).isEqualTo("song ä.ogg");
        isTold("took " + into.resolve("song ä.ogg") + " 3000000");
        assertThat(into.resolve("song ä.ogg")).hasBinaryContent(song);
        assertThat(page.isUploading()).isFalse();
        assertThat(has(path)).as("who has not heard the answer asks again").isEqualTo("3000000");
    }

    @Test
    void a_partial_upload_is_continued_only_by_the_same_version_of_the_file() throws Exception {
        String path = leaving(enter().getFirst().get("key"), "song.ogg", song.length);
        try (Socket socket = new Socket("127.0.0.1", page.port())) {
            OutputStream out = socket.getOutputStream();
            out.write(("PUT " + path + "&from=0 HTTP/1.1\r\nHost: nest\r\nContent-Length: " + song.length + "\r\n\r\n")
                    .getBytes(StandardCharsets.ISO_8859_1));
            out.write(song, 0, 1_234_567);
            Eventually.passes(() -> assertThat(has(path)).isEqualTo("1234567"));
        }
        page.close();
        page = FilePage.open(new FilePage.Settings("127.0.0.1", 0, CODE, "nest", into, this), null, "");
        told.clear();
        String again = leaving(enter().getFirst().get("key"), "song.ogg", song.length);

        assertThat(has(again.replace("modified=1", "modified=2"))).isEqualTo("0");
        assertThat(has(again)).isEqualTo("1048576");
    }

    @Test
    void what_exists_is_not_replaced() throws IOException, InterruptedException {
        Files.writeString(into.resolve("image.jpg"), "mine");
        String path = leaving(enter().getFirst().get("key"), "image.jpg", 3);
        HttpResponse<String> answer = ask(
                at(path + "&from=0").PUT(HttpRequest.BodyPublishers.ofString("his")),
                HttpResponse.BodyHandlers.ofString());
        assertThat(answer.body()).isEqualTo("image (2).jpg");
        assertThat(into.resolve("image.jpg")).hasContent("mine");
        assertThat(into.resolve("image (2).jpg")).hasContent("his");
    }

    private HttpResponse<String> leave(String path, String text) throws IOException, InterruptedException {
        return ask(
                at(path + "&from=0").PUT(HttpRequest.BodyPublishers.ofString(text)),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void what_other_programs_have_begun_is_not_replaced_either() throws IOException, InterruptedException {
        Files.writeString(into.resolve("film.mkv.part"), "half of it");
        String path = leaving(enter().getFirst().get("key"), "film.mkv", 3);
        assertThat(leave(path, "his").body()).isEqualTo("film (2).mkv");
        assertThat(into.resolve("film.mkv.part")).hasContent("half of it");
    }

    @Test
    void names_are_ones_that_can_be_seen_and_written() throws IOException, InterruptedException {
        String key = enter().getFirst().get("key");
        assertThat(leave(leaving(key, ".bash_profile", 3), "run").body()).isEqualTo("bash_profile");
        assertThat(leave(leaving(key, "..", 3), "run").body()).isEqualTo("received");
        HttpResponse<String> japanese = leave(leaving(key, "花".repeat(83) + ".txt", 3), "run");
        assertThat(japanese.statusCode()).isEqualTo(201);
        assertThat(japanese.body()).startsWith("花花").endsWith("花.txt");
    }

    @Test
    void what_was_moved_away_can_be_left_again() throws IOException, InterruptedException {
        String path = leaving(enter().getFirst().get("key"), "empty.txt", 0);
        assertThat(leave(path, "").statusCode()).isEqualTo(201);
        assertThat(leave(path, "").statusCode()).as("the same is there once").isEqualTo(200);
        Files.delete(into.resolve("empty.txt"));
        assertThat(leave(path, "").statusCode()).isEqualTo(201);
        assertThat(into.resolve("empty.txt")).isEmptyFile();
    }

    @Test
    void who_breaks_off_a_hundred_files_keeps_nobody_from_leaving_one() throws IOException, InterruptedException {
        String key = enter().getFirst().get("key");
        for (int i = 0; i < 100; i++) {
            assertThat(has(leaving(key, i + ".txt", 3))).isEqualTo("0");
        }
        assertThat(leave(leaving(key, "new.txt", 3), "new").statusCode()).isEqualTo(201);
        assertThat(leave(leaving(key, "0.txt", 3), "old").statusCode()).isEqualTo(201);
    }

    @Test
    void who_opens_the_page_anew_is_not_somebody_else() throws IOException, InterruptedException {
        String key = enter().getFirst().get("key");
        ask(at("/k/" + key + "/0"), HttpResponse.BodyHandlers.discarding());
        assertThat(told.poll(20, TimeUnit.SECONDS)).startsWith("gave ");
        HttpResponse<String> again = ask(
                at("/enter").header("X-Starling", key).POST(HttpRequest.BodyPublishers.ofString(CODE)),
                HttpResponse.BodyHandlers.ofString());
        assertThat(again.body()).startsWith("key=" + key + "&");
        ask(at("/k/" + key + "/1"), HttpResponse.BodyHandlers.discarding());
        assertThat(told.poll(20, TimeUnit.SECONDS)).startsWith("gave ");
        isTold("has all");
    }

    @Test
    void a_file_that_has_changed_keeps_nobody_from_the_others() throws IOException, InterruptedException {
        List<Map<String, String>> all = enter();
        int note = all.stream().skip(1).map(file -> file.get("path")).toList().indexOf("täglich/note.txt");
        Files.write(given.resolveSibling("song.ogg"), new byte[3_000_001]);
        assertThat(has("/k/" + all.getFirst().get("key") + "/" + note)).isEqualTo("blue");
        isTold("gave täglich/note.txt 4");
    }

    /** What comes back for a request as it stands there, up to the end of the connection. */
    private String raw(String request) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", page.port())) {
            socket.getOutputStream().write((request + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    @Test
    void programs_of_http_1_0_get_no_chunks_and_head_knows_no_ranges() throws IOException, InterruptedException {
        String key = "/k/" + enter().getFirst().get("key") + "/";
        assertThat(raw("GET " + key + "all.zip HTTP/1.0"))
                .doesNotContainIgnoringCase("transfer-encoding")
                .contains("\r\n\r\nPK");
        assertThat(raw("HEAD " + key + "0 HTTP/1.1\r\nHost: nest\r\nRange: bytes=0-1"))
                .startsWith("HTTP/1.1 200 ")
                .doesNotContain("Content-Range");
    }

    @Test
    void what_is_no_request_is_told_so() throws IOException {
        assertThat(raw("GET / HTTP/1.1"))
                .startsWith("HTTP/1.1 400 ")
                .endsWith("a request without a host, or with several\n");
        assertThat(raw("PUT /k/x/leave HTTP/1.1\r\nHost: nest\r\nTransfer-Encoding: chunked"))
                .startsWith("HTTP/1.1 411 ");
        assertThat(raw("DELETE / HTTP/1.1\r\nHost: nest"))
                .startsWith("HTTP/1.1 405 ")
                .contains("\r\nAllow: GET, HEAD\r\n");
        assertThat(raw("GET http://nest/mark.svg HTTP/1.1\r\nHost: nest")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void codes_cannot_be_tried_out() throws IOException, InterruptedException {
        assertThat(say(" 7 Crossover Clockwork ").statusCode()).isEqualTo(200);
        for (int i = 0; i < 10; i++) {
            assertThat(say("7-crossover-" + i).statusCode()).isEqualTo(403);
        }
        assertThat(say(CODE).statusCode()).isEqualTo(429);
        assertThat(ask(at("/k/guessed/0"), HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void a_strangers_page_cannot_say_codes() throws IOException, InterruptedException {
        HttpRequest.Builder plain = at("/enter").POST(HttpRequest.BodyPublishers.ofString(CODE));
        assertThat(ask(plain, HttpResponse.BodyHandlers.discarding()).statusCode())
                .isEqualTo(400);
        assertThat(told).isEmpty();
    }

    @Test
    void the_page_itself_is_there_for_everybody_and_nothing_else_is() throws IOException, InterruptedException {
        for (String name : List.of("/", "/page.js", "/style.css", "/mark.svg")) {
            assertThat(ask(at(name), HttpResponse.BodyHandlers.discarding()).statusCode())
                    .as(name)
                    .isEqualTo(200);
        }
        for (String name : List.of("/../web/FilePage.class", "/%2e%2e/x", "/files/index.html", "/k/", "/k/x")) {
            assertThat(ask(at(name), HttpResponse.BodyHandlers.discarding()).statusCode())
                    .as(name)
                    .isBetween(400, 499);
        }
    }

    @Test
    void an_upload_keeps_a_modification_time_at_or_before_the_epoch() throws Exception {
        String key = enter().getFirst().get("key");
        for (long timeMs : new long[] {0, -86_400_000}) {
            ask(
                    at("/k/" + key + "/leave?name=old" + timeMs + "&bytes=1&from=0&modified=" + timeMs)
                            .PUT(HttpRequest.BodyPublishers.ofString("x")),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(Files.getLastModifiedTime(into.resolve("old" + timeMs)).toMillis())
                    .isEqualTo(timeMs);
        }
    }

    @Test
    void only_the_local_network_is_served() {
        List<IpAddress> own = List.of(IpAddress.parse("192.0.2.7"), IpAddress.parse("2001:db8::7"));
        assertThat(List.of("127.0.0.1", "192.168.1.9", "192.0.2.7", "2001:db8::9", "192.0.2.8", "2001:db8:0:1::9"))
                .filteredOn(client -> !FilePage.isInLocalNetwork(IpAddress.parse(client), own))
                .containsExactly("192.0.2.8", "2001:db8:0:1::9");
    }

    @Test
    void a_program_that_uploads_another_file_of_the_same_name_and_size_loses_neither() throws Exception {
        String path = leaving(enter().getFirst().get("key"), "scan.txt", 4);
        assertThat(leave(path, "AAAA").body()).isEqualTo("scan.txt");
        assertThat(leave(path, "BBBB").body()).isEqualTo("scan (2).txt");
        assertThat(into.resolve("scan (2).txt")).hasContent("BBBB");
    }

    @Test
    void a_partial_upload_is_not_continued_by_a_file_with_another_checksum() throws Exception {
        String path = leaving(enter().getFirst().get("key"), "song.ogg", song.length) + "&checksum=aa";
        try (Socket socket = new Socket("127.0.0.1", page.port())) {
            OutputStream out = socket.getOutputStream();
            out.write(("PUT " + path + "&from=0 HTTP/1.1\r\nHost: nest\r\nContent-Length: " + song.length + "\r\n\r\n")
                    .getBytes(StandardCharsets.ISO_8859_1));
            out.write(song, 0, 1_234_567);
            Eventually.passes(() -> assertThat(has(path)).isEqualTo("1234567"));
        }
        page.close();
        page = FilePage.open(new FilePage.Settings("127.0.0.1", 0, CODE, "nest", into, this), null, "");
        told.clear();
        String again = leaving(enter().getFirst().get("key"), "song.ogg", song.length);

        assertThat(has(again + "&checksum=bb")).isEqualTo("0");
        assertThat(has(again + "&checksum=aa")).isEqualTo("1048576");
    }
}
