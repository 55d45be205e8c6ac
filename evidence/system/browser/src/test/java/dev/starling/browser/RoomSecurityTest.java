package dev.starling.browser;

import static dev.starling.browser.RoomPage.DOCUMENT;
import static dev.starling.browser.RoomPage.awaitConnected;
import static dev.starling.browser.RoomPage.awaitCount;
import static dev.starling.browser.RoomPage.awaitPeople;
import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.awaitValue;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Hostile content, a room's secret, and the origins that may embed a room. */
final class RoomSecurityTest extends RoomFixture {
    private static final String MARKUP = "<img src=x onerror=\"window.ran=1\"><script>window.ran=1</script>";
    private static final String STUN = "stun:127.0.0.1:3478";

    @Test
    void hostile_names_and_messages_stay_text() {
        Server peer = serve("den");
        Page ann = open(peer.url());
        Page ben = open(peer.url());
        awaitPeople(2, ann, ben);
        ben.fill("#name", MARKUP);
        ben.press("#name", "Enter");
        js(ben, "{ starlingRoom.show({ chat: arg }); starlingRoom.say(arg) }", MARKUP);
        Child hostile = node(Host.LOCAL, "yjs-peer.mjs", peer.webSocketUrl(), "den");
        hostile.send("writeMalformed", Map.of("markup", MARKUP));
        awaitCount(ann, "#lines li", 3);
        awaitPeople(3, ann);
        Page late = open(peer.url());
        awaitCount(late, "#lines li", 3);
        awaitPeople(4, ann);
        // An injected image would need this time to fail and run its handler.
        late.waitForTimeout(300);
        for (Page page : List.of(ann, ben, late)) {
            assertThat(js(page, "window.ran")).isNull();
            assertThat(page.locator("img[src=x], #lines script").count()).isZero();
        }
        assertThat(ann.textContent("#lines")).contains("<img src=x");
        hostile.send("leave", Map.of());
        awaitDeparture(ann, "starlingRoom.people.size", 3);
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void a_secret_keeps_others_out_and_a_page_can_ask_for_it() {
        Server peer = serve("den", "--secret-file", secretFile("only we"));
        Page ann = open(peer.url());
        Page eve = open(peer.origin() + "/den");
        awaitConnected(ann);
        eve.waitForSelector("#locked[open]");
        assertThat(js(eve, "starlingRoom.connected")).isEqualTo(false);
        eve.fill("#password", "no");
        eve.press("#password", "Enter");
        eve.getByText("That is not the password").waitFor();
        eve.fill("#password", "only we");
        eve.press("#password", "Enter");
        awaitPeople(2, ann, eve);
        assertThat(acceptsSignalling(peer, "")).isFalse();
        assertThat(acceptsSignalling(peer, "?password=only%20we")).isTrue();
    }

    private static boolean acceptsSignalling(Server peer, String query) {
        HttpClient client = HttpClient.newHttpClient();
        try {
            return client.newWebSocketBuilder()
                    .buildAsync(URI.create(peer.webSocketUrl() + "/" + query), new WebSocket.Listener() {})
                    .handle((_, failure) -> failure == null)
                    .join();
        } finally {
            client.shutdownNow();
        }
    }

    @Test
    void the_page_keeps_a_secret_out_of_urls() throws IOException {
        String secret = "größe (1+1)?";
        Site blog = site();
        Server peer = serve("den", "--secret-file", secretFile(secret), "--origin", blog.origin(), "--ice", STUN);
        List<String> requests = new ArrayList<>();
        Page ann = openRecording(peer.url(), requests);
        usesIceAndSignalling(ann);
        ann.click("#share");
        ann.waitForSelector("#invite[open]");
        assertThat(js(ann, "decodeURIComponent(document.getElementById('code').src.replace(/^[^,]*,/, ''))"))
                .isEqualTo(qrCode(peer, "&password=" + js(ann, "encodeURIComponent(arg)", secret)))
                .isNotEqualTo(qrCode(peer, ""));
        blog.put("/", "<!doctype html>" + ann.inputValue("#embed"));
        usesIceAndSignalling(openRecording(blog.origin(), requests));
        assertThat(requests).noneMatch(Pattern.compile("password|gr%(25)?C3").asPredicate());
        assertThat(requests)
                .filteredOn(Pattern.compile("ice\\.json|invite\\.svg|^ws:").asPredicate())
                .hasSizeGreaterThanOrEqualTo(7);
        assertThat(browser.errors()).isEmpty();
    }

    private Page openRecording(String url, List<String> requests) {
        // WebDriver BiDi does not report WebSockets.
        Page page = open(url, "window.WebSocket = class extends WebSocket { logged = console.debug(this.url) }");
        // Firefox reports an import that a reload interrupts.
        await(page, DOCUMENT);
        page.onRequest(request -> requests.add(request.url().replaceFirst("#.*", "")));
        page.onConsoleMessage(message -> {
            if (message.type().equals("debug")) {
                requests.add(message.text());
            }
        });
        page.reload();
        return page;
    }

    private static void usesIceAndSignalling(Page page) {
        awaitConnected(page);
        assertThat(js(page, "starlingRoom.iceServers()")).isEqualTo(List.of(Map.of("urls", STUN)));
        js(
                page,
                "{ await new Promise((onopen, onerror) => Object.assign(starlingRoom.signalling(), { onopen, onerror })) }");
    }

    private static String qrCode(Server peer, String query) throws IOException {
        try (InputStream body = URI.create(peer.origin() + "/-/invite.svg?room=den" + query)
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    @Test
    void only_an_allowed_site_can_embed_cursors() throws IOException {
        Site blog = site();
        Site other = site();
        Server peer = serve("blog", "--origin", blog.origin());
        for (Site site : List.of(blog, other)) {
            site.put("/", embedding(peer, "<h1>A blog</h1>"));
        }
        Page ann = open(blog.origin());
        Page ben = open(peer.url());
        Page eve = open(other.origin());
        awaitPeople(2, ann, ben);
        ann.mouse().move(200, 200);
        ann.mouse().move(240, 260);
        awaitValue(
                ben, "document.querySelector('html > div').shadowRoot.querySelectorAll('.cursor:not(.new)').length", 1);
        eventually(
                () -> assertThat(peer.process().errors()).contains(other.origin() + " tried to connect", "(--origin)"));
        assertThat(js(eve, "starlingRoom.connected")).isEqualTo(false);
    }
}
