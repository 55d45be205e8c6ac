package dev.starling.browser;

import static dev.starling.browser.RoomPage.awaitText;
import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.awaitValue;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

/** Pages move to another peer when theirs is killed. */
final class RoomFailoverTest extends RoomFixture {
    @Test
    void a_room_with_foreign_clients_outlives_its_first_peer_and_loses_nothing_by_sigkill() throws IOException {
        Site site = site();
        site.putPage(CURSOR_CHAT_BODY, bundle("pages/cursor-chat.mjs", "--format=esm"));
        String state = folder.toString();
        Server first = serve("hall", "--origin", site.origin());
        Server second = serve("hall", "--origin", site.origin(), "--bootstrap", first.address(), "--state", state);
        Page ann = open(site.origin() + "/?at=" + first.origin());
        Page ben = open(site.origin() + "/?at=" + first.origin());
        Page cas = open(first.url());
        awaitValue(cas, "starlingRoom.doors.length", 2);
        await(ann, "provider.synced");
        await(ben, "provider.synced");
        first.process().kill();
        js(ann, "doc.getText('text').insert(0, 'still here')");
        awaitText("still here", cas);
        awaitCursorChat(ann, ben);
        js(ann, "doc.getText('long').insert(0, 'x'.repeat(100_000))");
        awaitValue(ben, "doc.getText('long').length", 100_000);

        js(cas, "starlingRoom.say('kept')");
        Child chat = inRoom(Host.LOCAL, "chat", "hall", "--bootstrap", second.address());
        chat.report("message", "text", "kept");
        eventually(() -> Host.LOCAL.run("grep", "-rq", "kept", state));
        await(cas, "starlingRoom.people.size > 1");
        second.process().kill();
        chat.kill();
        awaitDeparture(cas, "starlingRoom.people.size", 1);
        inRoom(Host.LOCAL, "chat", "hall", "--state", state).report("message", "text", "kept");
    }

    @Test
    void behind_a_tls_proxy_a_page_uses_only_tls_and_continues_if_the_browser_forbids_a_connection()
            throws IOException, GeneralSecurityException {
        SSLContext tls = selfSigned();
        TcpProxy firstProxy = closeLater(TcpProxy.secure(tls));
        TcpProxy secondProxy = closeLater(TcpProxy.secure(tls));
        String firstUrl = "https://127.0.0.1:" + firstProxy.port();
        String secondUrl = "https://127.0.0.1:" + secondProxy.port();
        Server first = serve("den");
        firstProxy.forwardTo(Host.LOCAL, first.port());
        Page ann = open(firstUrl + "/den");
        ann.click("#share");
        ann.waitForSelector("#invite[open]");
        assertThat(ann.inputValue("#address")).isEqualTo(firstUrl + "/den");
        Server second = serve("den", "--bootstrap", first.address(), "--public-url", secondUrl, "--origin", firstUrl);
        secondProxy.forwardTo(Host.LOCAL, second.port());
        await(ann, "starlingRoom.doors.length > 1");
        assertThat(js(ann, "starlingRoom.doors")).isEqualTo(List.of(firstUrl, secondUrl));
        js(ann, """
                {
                  const Real = WebSocket;
                  window.WebSocket = function () {
                    window.WebSocket = Real;
                    throw new DOMException('forbidden', 'SecurityError');
                  };
                }""");
        first.process().kill();
        awaitValue(ann, "starlingRoom.connected && starlingRoom.server", secondUrl);
    }

    @Test
    void a_room_that_only_one_peer_had_survives_with_a_resting_cursor() {
        List<Server> peers = servers(2, "lobby");
        Page ann = open(peers.getFirst().origin() + "/attic");
        ann.fill("#text", "only here");
        ann.mouse().move(240, 400);
        awaitValue(ann, "starlingRoom.doors.length", 2);
        peers.getFirst().process().kill();
        Page ben = open(peers.getLast().origin() + "/attic");
        awaitText("only here", ben);
        Eventually.holds(
                CURSOR_DELAY_MAX, () -> ben.locator(".cursor:not(.new)").count() == 1);
    }
}
