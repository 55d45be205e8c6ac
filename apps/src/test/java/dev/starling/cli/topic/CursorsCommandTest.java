package dev.starling.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code starling cursors}; in a browser it is looked at by evidence/system/rooms. */
@Timeout(60)
class CursorsCommandTest {
    private static String get(String url) throws IOException {
        try (InputStream in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void serves_a_page_and_all_that_it_needs() throws Exception {
        Running running = new Cli()
                .start(
                        "cursors",
                        "our kitchen",
                        "--host",
                        "127.0.0.1",
                        "--port",
                        "0",
                        "--json",
                        "--open",
                        "--ephemeral");
        Map<String, Object> page =
                Json.object(running.until("\"page\"").lines().findFirst().orElseThrow());
        String door = "http://127.0.0.1:" + page.get("port");
        assertThat(page).containsEntry("room", "our kitchen").containsEntry("url", door + "/our%20kitchen");
        assertThat(get(String.valueOf(page.get("url")))).contains("/-/page.js");
        assertThat(get(door + "/")).contains("data-home=\"our%20kitchen\"");
        assertThat(URI.create(door + "/").toURL().openConnection().getHeaderField("Access-Control-Allow-Origin"))
                .as("other sites must not learn the name of an open room")
                .isNull();
        for (String file :
                new String[] {"page.js", "cursors.js", "room.js", "yjs.js", "style.css", "yjs-license.txt"}) {
            assertThat(get(door + "/-/" + file)).as(file).isNotEmpty();
        }
        assertThat(get(door + "/-/invite.svg?room=our%20kitchen")).startsWith("<svg ");
        assertThat(get(door + "/-/invite.json")).isEqualTo("{\"address\":\"" + door + "\"}");
        Result taken = new Cli()
                .call("cursors", "x", "--host", "127.0.0.1", "--port", "" + page.get("port"), "--open", "--ephemeral");
        assertThat(taken.exitCode()).isEqualTo(1);
        assertThat(taken.err()).contains("is taken", "--port");
        assertThat(running.stop().exitCode()).isEqualTo(130);
    }

    @Test
    @Tag("system")
    void programs_with_webrtc_are_told_of_stun_and_turn_if_they_are_let_in(@TempDir Path folder) throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "of the server\n");
        Path password = Files.writeString(folder.resolve("password"), "ours\n");
        Running running = new Cli()
                .start(
                        ("cursors --host 127.0.0.1 --port 0 --ephemeral --json --ice stun:192.0.2.7:3478 --ice turn:ann:x:y@192.0.2.7:3478"
                                        + " --ice turn:192.0.2.8:3478 --turn-secret-file " + secret + " --secret-file "
                                        + password)
                                .split(" "));
        Map<String, Object> page =
                Json.object(running.until("\"page\"").lines().findFirst().orElseThrow());
        String address = "http://127.0.0.1:" + page.get("port") + "/-/ice.json";
        assertThat(get(address + "?password=ours"))
                .startsWith("[{\"urls\":\"stun:192.0.2.7:3478\"},"
                        + "{\"urls\":\"turn:192.0.2.7:3478\",\"username\":\"ann\",\"credential\":\"x:y\"},"
                        + "{\"urls\":\"turn:192.0.2.8:3478\",\"username\":\"")
                .containsPattern("[0-9]{10}:starling");
        assertThatIOException().isThrownBy(() -> get(address)).withMessageContaining("403");
        running.stop();
    }

    @Test
    @Tag("system")
    void the_same_port_serves_https_and_a_client_that_rejects_the_certificate_is_not_reported() throws Exception {
        Running running =
                new Cli().start("cursors", "--host", "127.0.0.1", "--port", "0", "--json", "--open", "--ephemeral");
        Object port = Json.object(running.until("\"page\"").lines().findFirst().orElseThrow())
                .get("port");
        assertThat(get("http://127.0.0.1:" + port + "/-/server.json")).isEqualTo("{\"httpsPort\":" + port + "}");
        assertThatIOException()
                .isThrownBy(() -> get("https://127.0.0.1:" + port))
                .withCauseInstanceOf(CertificateException.class);
        assertThat(running.stop().err()).doesNotContain("refused");
    }

    @Test
    @Tag("system")
    void a_terminal_gets_a_code_for_cameras() throws Exception {
        Running running =
                new Cli().onTerminal().start("cursors", "--host", "127.0.0.1", "--port", "0", "--open", "--ephemeral");
        assertThat(running.until("/lobby")).contains("▀");
        running.stop();
    }

    @Test
    @Tag("system")
    void a_secret_with_which_no_browser_comes_in_is_refused_at_the_start(@TempDir Path folder) throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "x".repeat(257));
        Result result = new Cli()
                .call(
                        "cursors",
                        "--host",
                        "127.0.0.1",
                        "--port",
                        "0",
                        "--ephemeral",
                        "--secret-file",
                        secret.toString());
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("--secret-file", "256");
    }

    @Test
    @Tag("system")
    void behind_a_proxy_others_are_invited_to_the_public_address() throws Exception {
        Running running = new Cli()
                .start(
                        "cursors",
                        "--host",
                        "127.0.0.1",
                        "--port",
                        "0",
                        "--json",
                        "--open",
                        "--ephemeral",
                        "--public-url",
                        "https://Example.org:443/");
        Map<String, Object> page =
                Json.object(running.until("\"page\"").lines().findFirst().orElseThrow());
        assertThat(page).containsEntry("url", "https://example.org/lobby");
        assertThat(get("http://127.0.0.1:" + page.get("port") + "/-/invite.json"))
                .isEqualTo("{\"address\":\"https://example.org\"}");
        running.stop();
    }

    @Test
    @Tag("system")
    void the_output_fits_a_terminal_of_80_by_24_and_its_invitation_works(@TempDir Path home) throws Exception {
        Running running = new Cli()
                .variable("STARLING_HOME", home.resolve("ann").toString())
                .ownAddresses("192.168.178.123")
                .onTerminal()
                .start("cursors", "kitchen", "--port", "0");
        running.until("localhost");
        Matcher invitation = Pattern.compile("STARLING_SECRET=(\\w+) starling cursors kitchen --bootstrap (\\S+)")
                .matcher(running.notes());
        assertThat(invitation.find()).isTrue();
        Result guest = new Cli()
                .variables(
                        Map.of("STARLING_HOME", home.resolve("ben").toString(), "STARLING_SECRET", invitation.group(1)))
                .reads("hello\n")
                .call("chat", "kitchen", "--bootstrap", invitation.group(2), "--timeout", "30s");
        Result ended = running.stop();

        assertThat(guest.exitCode()).as(guest.err()).isZero();
        // The default port has one digit less than a free one.
        String screen =
                (ended.out() + ended.err()).replaceAll("\\e\\[[0-9;]*m", "").replaceAll(":[0-9]+/", ":8800/");
        assertThat(screen).contains("https://192.168.178.123:8800/kitchen#", "localhost:8800/kitchen#", "certificate");
        assertThat(screen.lines()
                        .mapToInt(line -> Math.ceilDiv(line.length(), 80))
                        .sum())
                .as(screen)
                .isLessThan(24);
    }
}
