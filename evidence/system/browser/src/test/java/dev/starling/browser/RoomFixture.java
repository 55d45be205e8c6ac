package dev.starling.browser;

import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;

/** The base of the tests of evidence/system/rooms/run: peers on loopback that serve rooms, and pages that visit them. */
abstract class RoomFixture extends ProcessFixture {
    static final Screen SMALL = new Screen(900, 640, ColorScheme.LIGHT);
    static final Screen DESKTOP = new Screen(1440, 900, ColorScheme.LIGHT);
    static final Screen PHONE = new Screen(390, 844, ColorScheme.LIGHT);
    static final Duration CURSOR_DELAY_MAX = Duration.ofSeconds(10);
    static final String CURSOR_CHAT_BODY = "<div id=cursor-chat-layer><input type=text id=cursor-chat-box></div>";

    private static final String[] CHROMIUM_ARGUMENTS = {
        // The second fake camera is a depth camera, whose frames WebRTC does not send.
        "--use-fake-device-for-media-stream=device-count=3",
        "--allow-loopback-in-peer-connection",
        "--disable-features=WebRtcHideLocalIpsWithMdns"
    };

    record Screen(int width, int height, ColorScheme scheme) {
        Screen dark() {
            return new Screen(width, height, ColorScheme.DARK);
        }
    }

    /** A running {@code starling cursors}, with the URL and port of its page and its libp2p address. */
    record Server(Child process, String url, int port, String address) {
        String origin() {
            return "http://" + URI.create(url).getAuthority();
        }

        String webSocketUrl() {
            return origin().replace("http", "ws");
        }
    }

    RoomFixture() {
        super("system/rooms");
    }

    final Server serve(String room, String... options) {
        return serveAt(0, room, options);
    }

    final Server serveAt(int port, String room, String... options) {
        String[] command = {"cursors", room, "--host", "127.0.0.1", "--port", String.valueOf(port)};
        Child process = inRoom(Host.LOCAL, concat(command, options));
        JsonNode page = process.report("page");
        return new Server(
                process,
                page.get("url").asString(),
                page.get("port").asInt(),
                page.get("peer").asString());
    }

    /** Starts peers that all bootstrap from the first. */
    final List<Server> servers(int count, String room, String... options) {
        List<Server> all = new ArrayList<>(List.of(serve(room, options)));
        while (all.size() < count) {
            all.add(serve(room, concat(options, "--bootstrap", all.getFirst().address())));
        }
        return all;
    }

    final SSLContext selfSigned() throws IOException, GeneralSecurityException {
        Path store = folder.resolve("proxy.p12");
        String password = "password";
        Host.LOCAL.run(
                System.getProperty("java.home") + "/bin/keytool",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=localhost",
                "-keystore",
                store.toString(),
                "-storepass",
                password);
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(store.toFile(), password.toCharArray()), password.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        return tls;
    }

    final Site site() throws IOException {
        return closeLater(new Site());
    }

    final Page open(String url, String... initScripts) {
        return open(url, SMALL, initScripts);
    }

    final Page open(String url, Screen screen, String... initScripts) {
        Page page = browser.page(
                Browsers.selected(Host.LOCAL, CHROMIUM_ARGUMENTS),
                new Browser.NewContextOptions()
                        .setViewportSize(screen.width(), screen.height())
                        .setColorScheme(screen.scheme())
                        .setIgnoreHTTPSErrors(true)
                        .setPermissions(Firefox.SELECTED ? List.of() : List.of("microphone", "camera")));
        for (String script : initScripts) {
            page.addInitScript(script);
        }
        page.navigate(url);
        return page;
    }

    /** Opens a room's page, waits until all its parts are loaded, and enters a name. */
    final Page visit(Server server, String name, Screen screen, String... initScripts) {
        Page page = open(server.url(), screen, initScripts);
        page.waitForSelector("#text");
        RoomPage.rename(page, name);
        return page;
    }

    /** Returns a page that embeds the cursors of the room "blog". */
    static String embedding(Server server, String body) {
        return "<!doctype html>" + body + "<script type=module src='" + server.origin()
                + "/-/cursors.js?room=blog'></script>";
    }

    /** Waits until a count shows that a visitor has left. A longer wait would also accept the expiry of its awareness state. */
    static void awaitDeparture(Page page, String count, int remaining) {
        Eventually.passes(
                Duration.ofSeconds(30), () -> assertThat(js(page, count)).isEqualTo(remaining));
    }

    /** Moves the pointer in one page until cursor-chat shows it in another. */
    static void awaitCursorChat(Page moving, Page watching) {
        Random random = new Random(1);
        eventually(() -> {
            moving.mouse().move(random.nextInt(100, 400), random.nextInt(100, 400));
            assertThat(watching.locator("#cursor-chat-layer .cursor").count()).isOne();
        });
    }
}
