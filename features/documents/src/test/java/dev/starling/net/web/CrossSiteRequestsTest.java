package dev.starling.net.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.BrowserRooms;
import dev.starling.documents.BrowserRoomsOptions;
import dev.starling.internal.transfer.web.FilePage;
import dev.starling.net.RealWorld;
import dev.starling.peer.World;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The requests that a page of another site can make a browser send. */
@Tag("system")
@Timeout(60)
class CrossSiteRequestsTest implements FilePage.Listener {
    private static final String CODE = "7-crossover-clockwork";

    private final List<String> problems = new CopyOnWriteArrayList<>();

    private static String request(int port, String line, String body, String... headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            String head = line + " HTTP/1.1\r\n" + String.join("\r\n", headers)
                    + (body.isEmpty() ? "" : "\r\nContent-Length: " + body.length());
            socket.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void no_spelling_of_the_path_gives_another_site_the_turn_password() throws IOException {
        RoomPage page = new RoomPage(() -> "", room -> "", password -> "[\"turnpass\"]");
        try (World world = RealWorld.open();
                RoomServer server = RoomServer.open(
                        BrowserRooms.on(world.peer(options -> options.srp(false)), BrowserRoomsOptions::openRooms),
                        RoomServer.Settings.of("127.0.0.1", 0),
                        page)) {
            String host = "127.0.0.1:" + server.port();
            for (String path : List.of("/-/ice.json", "/-%2Fice.json", "/-/%69ce.json", "/%2D/ice.json?x=1")) {
                assertThat(request(server.port(), "GET " + path, "", "Host: " + host, "Origin: http://other.test"))
                        .startsWith("HTTP/1.1 403")
                        .doesNotContain("turnpass");
                assertThat(request(server.port(), "GET " + path, "", "Host: " + host, "Origin: http://" + host))
                        .contains("turnpass");
            }
        }
    }

    @Test
    void the_file_page_refuses_other_hosts_and_origins_without_counting_their_guesses(@TempDir Path into)
            throws IOException {
        try (FilePage page =
                FilePage.open(new FilePage.Settings("127.0.0.1", 0, CODE, "nest", into, this), null, "hi")) {
            String own = "Host: 127.0.0.1:" + page.port();
            String marker = "X-Starling: page";
            for (int i = 0; i < 12; i++) {
                assertThat(request(page.port(), "POST /enter", "7-wrong", "Host: other.test", marker))
                        .startsWith("HTTP/1.1 403");
                assertThat(request(page.port(), "POST /enter", CODE, own, marker, "Origin: http://other.test"))
                        .startsWith("HTTP/1.1 403");
            }
            assertThat(request(page.port(), "POST /enter", CODE, own, marker)).startsWith("HTTP/1.1 200");
            assertThat(problems).isEmpty();

            for (int i = 0; i < 12; i++) {
                request(page.port(), "POST /enter", "7-wrong", own, marker);
            }
            assertThat(problems).singleElement().asString().contains("127.0.0.1", "locked out");
        }
    }

    @Override
    public void entered(String who) {}

    @Override
    public void downloaded(String what, long bytes, String who) {}

    @Override
    public void hasAll(String who) {}

    @Override
    public void uploaded(String where, long bytes, String who) {}

    @Override
    public void problem(String what) {
        problems.add(what);
    }
}
