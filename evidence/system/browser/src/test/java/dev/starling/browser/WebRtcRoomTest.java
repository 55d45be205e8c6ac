package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.Chromium.sees;
import static dev.starling.browser.RoomPage.DOCUMENT;
import static dev.starling.browser.RoomPage.awaitAcknowledged;
import static dev.starling.browser.RoomPage.awaitConnected;
import static dev.starling.browser.RoomPage.awaitCount;
import static dev.starling.browser.RoomPage.awaitPeople;
import static dev.starling.browser.RoomPage.awaitText;
import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The exported page and its calls, with the peer and each browser behind a NAT of its own. */
final class WebRtcRoomTest extends WebRtcFixture {
    private static final String ENDED = "The command that served this room has ended";

    private Child peer;
    private String link;

    @BeforeEach
    void startPeer() {
        peer = starling(
                HOME,
                "cursors",
                "our kitchen",
                "--bootstrap",
                relay(),
                "--static-url",
                ORIGIN + "/room/",
                "--secret-file",
                secretFile("hunter2"),
                "--state",
                folder.resolve("state").toString());
        link = peer.report("invitation").get("url").asString();
    }

    private Page pageOn(Host host) {
        return exportedPage(Browsers.selected(host, CallLink.FAKE_MEDIA));
    }

    private static void joinCall(Page page) {
        page.click("#call");
        page.click("#join");
    }

    @Test
    void the_page_joins_from_a_cone_nat_and_from_a_symmetric_one() {
        List<String> requests = new ArrayList<>();
        Page cone = pageOn(WEB);
        cone.onRequest(request -> requests.add(request.url().replaceFirst("#.*", "")));
        enter(cone, link);
        Page symmetric = enter(pageOn(WEB_SYMMETRIC), link);
        peer.report("people", "browsers", 2);
        cone.fill("#text", "hello from the cone NAT");
        awaitText("hello from the cone NAT", symmetric);
        // This update exceeds the size of one message in both directions.
        js(symmetric, "void " + DOCUMENT + ".getMap('test').set('long', 'x'.repeat(400_000))");
        await(cone, DOCUMENT + ".getMap('test').has('long')");
        assertThat(requests).isNotEmpty().allMatch(url -> url.matches("https://pages\\.example/room/[a-z.-]*"));
        assertThat(link).doesNotContain("hunter2");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void the_page_leaves_when_it_is_hidden_and_returns_when_it_is_shown() {
        RoomPage.hideAndShow(enter(pageOn(WEB), link), enter(pageOn(WEB), link));
    }

    @Test
    void a_call_carries_media_directly_between_cone_nats_and_by_turn_and_outlasts_a_restart_of_the_peer() {
        Page cone = enter(pageOn(WEB), link);
        Page symmetric = enter(pageOn(WEB_SYMMETRIC), link);
        // The third participant uses the page that the peer serves itself.
        Page third = enter(pageOn(HOME), "http://localhost:8800/our%20kitchen#hunter2");
        peer.report("people", "browsers", 3);
        List.of(cone, symmetric, third).forEach(WebRtcRoomTest::joinCall);
        awaitMediaOnTwoLinks(cone, 1);
        awaitMediaOnTwoLinks(symmetric, 2);
        awaitMediaOnTwoLinks(third, 1);
        screenshot(cone, "call");
        third.click("#call");
        awaitCount(cone, "#tiles figure", 2);
        third.context().close();
        cone.click("#call");
        symmetric.click("#call");
        assertThat(browser.errors()).isEmpty();

        aSecondCallWithoutACameraOutlastsARestart(cone, symmetric);
    }

    private static void awaitMediaOnTwoLinks(Page page, int relayed) {
        eventually(() -> assertThat(CallLink.of(page))
                .hasSize(2)
                .allMatch(CallLink::carriesMedia)
                .filteredOn(CallLink::relayed)
                .hasSize(relayed));
    }

    private void aSecondCallWithoutACameraOutlastsARestart(Page cone, Page symmetric) {
        js(symmetric, """
                {
                  const capture = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
                  navigator.mediaDevices.getUserMedia = wanted => wanted.video ? Promise.reject(new DOMException('', 'NotAllowedError')) : capture(wanted);
                }""");
        joinCall(cone);
        joinCall(symmetric);
        String playedSeconds = "[...starlingCall.links.values()][0].tile.querySelector('video').currentTime";
        await(cone, playedSeconds + " > 0.5");
        sees(symmetric, "#calling", "not permitted");
        symmetric.click("#audio");
        sees(cone, "#tiles", "(muted)");
        symmetric.click("#audio");

        peer.terminate();
        awaitPeople(1, cone);
        await(cone, playedSeconds + " > 1 + " + js(cone, playedSeconds));
        startPeer();
        for (Page page : List.of(cone, symmetric)) {
            awaitConnected(page);
            page.click("#call");
        }
    }

    @Test
    void an_edit_just_after_the_network_drops_is_shown_as_unsent_and_arrives_after_a_reload() {
        Page cone = enter(pageOn(WEB), link);
        Page symmetric = enter(pageOn(WEB_SYMMETRIC), link);
        WEB.withLoss(100, () -> {
            cone.fill("#text", "written in a tunnel");
            sees(cone, "#status", "not sent yet", "No peer responds");
            cone.reload();
            awaitText("written in a tunnel", cone);
            sees(cone, "#status", "not sent yet");
        });
        awaitText("written in a tunnel", symmetric);
        awaitAcknowledged(cone);
    }

    @Test
    void a_page_synchronizes_although_the_first_message_comes_before_the_open_event() {
        Page other = enter(pageOn(WEB), link);
        Page page = pageOn(WEB);
        page.addInitScript("""
                Object.defineProperty(RTCDataChannel.prototype, 'onopen', {
                  set(opened) { this.addEventListener('message', () => setTimeout(opened, 1000), { once: true }); },
                });""");
        page.navigate(link);
        page.fill("#text", "early");
        awaitText("early", other);
    }

    @Test
    void an_error_of_the_browser_is_not_blamed_on_the_peer() {
        Page page = pageOn(WEB);
        page.addInitScript(
                "RTCPeerConnection.prototype.setRemoteDescription = () => Promise.reject(new DOMException('malformed SDP'))");
        page.navigate(link);
        sees(page, "#status", "This browser cannot connect: malformed SDP");
    }

    @Test
    void a_wrong_key_a_damaged_link_and_an_absent_peer_are_explained_and_the_page_returns_after_a_restart() {
        Page other = pageOn(WEB);
        other.navigate(link.replaceFirst("key=.*", "key=" + "A".repeat(22)));
        sees(other, "#status", "the peer did not accept the invitation");
        // The page reloads itself, which would interrupt a navigation by Playwright.
        js(other, "setTimeout(() => { location.hash = 'room=x' })");
        sees(other, "#status", "needs a complete invitation link");
        other.context().close();

        Page page = enter(pageOn(WEB), link);
        peer.terminate();
        sees(page, "#status", ENDED, "the peer is not connected to the seed");
        // The page must remember the end although an attempt fails in another way, as one can while the peer is
        // leaving.
        js(page, """
                {
                  const { prototype } = RTCPeerConnection, { setRemoteDescription } = prototype;
                  prototype.setRemoteDescription = () => Promise.reject(new DOMException('another failure'));
                  window.restore = () => { prototype.setRemoteDescription = setRemoteDescription; };
                }""");
        sees(page, "#status", "another failure");
        js(page, "restore()");
        sees(page, "#status", ENDED);
        String before = link;
        startPeer();
        assertThat(link).isEqualTo(before);
        awaitConnected(page);
    }
}
