package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.RoomPage.awaitText;
import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.awaitValue;
import static dev.starling.browser.Scripts.eventually;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** An exchange with each foreign implementation of WebRTC. {@link WebRtcKuboTest} adds pion. */
@Tag("quick")
final class WebRtcInteropTest extends WebRtcFixture {
    @Test
    void js_libp2p_in_chromium_identifies_pings_and_echoes_by_webrtc_direct() {
        Child host = directHost();
        Map<?, ?> result = (Map<?, ?>) call(testPage(WEB), "libp2p", Map.of("address", directAddress(host)));
        assertThat((String) result.get("agent")).contains("starling");
    }

    @Test
    void chromium_offers_and_echoes_long_messages_and_closes_a_channel_and_then_the_connection() {
        Page page = testPage(WEB);
        Child peer = channelsHost(STAR);
        int id = connect(page, peer, Offerer.PAGE, Map.of("media", true));
        call(page, "echo", Map.of("id", id));
        call(page, "hangUp", Map.of("id", id));
        JsonNode end = peer.report("ended", "id", id);
        assertThat(end.get("code").asString()).as("%s", end).isEqualTo("CLOSED");
    }

    @Test
    void starling_offers_and_opens_an_unreliable_channel() {
        Page page = testPage(WEB);
        Child peer = channelsHost(STAR);
        int id = connect(page, peer, Offerer.PEER, Map.of());
        peer.send("open", Map.of("id", id, "label", "game", "reliable", false));
        assertThat(call(page, "incoming", Map.of("id", id)))
                .isEqualTo(Map.of("label", "game", "ordered", false, "maxRetransmits", 0));
    }

    @Test
    void simple_peer_offers_and_answers() {
        Child peer = channelsHost(STAR);
        for (Offerer offerer : Offerer.values()) {
            Page page = testPage(WEB);
            int id = newConnectionId();
            call(page, "simplePeer", Map.of("initiator", offerer == Offerer.PAGE));
            if (offerer == Offerer.PEER) {
                String offer = offer(peer, id);
                peer.send("open", Map.of("id", id, "label", "simple"));
                call(page, "simple.signal", Map.of("type", "offer", "sdp", offer));
            }
            eventually(() -> {
                forwardSignals(page, peer, id);
                assertThat(js(page, "window.simpleEcho")).isEqualTo("hello");
            });
        }
    }

    private static void forwardSignals(Page page, Child peer, int id) {
        JsonNode signals = Child.JSON.valueToTree(js(page, "signals.splice(0)"));
        for (JsonNode signal : signals) {
            switch (signal.get("type").asString()) {
                case "offer" ->
                    call(page, "simple.signal", Map.of("type", "answer", "sdp", answer(peer, id, signal.get("sdp"))));
                case "answer" -> peer.send("accept", Map.of("id", id, "sdp", signal.get("sdp")));
                case "candidate" ->
                    peer.send("candidate", Map.of("id", id, "candidate", signal.at("/candidate/candidate")));
                default -> {}
            }
        }
    }

    @Test
    void libdatachannel_offers_and_answers() {
        Child peer = channelsHost(STAR);
        Child foreign = node(OTHER, "datachannel-host.mjs");
        probe(foreign, connect(foreign, peer));
        probe(foreign, connect(peer, foreign));
    }

    private static void probe(Child sender, int id) {
        String text = "x".repeat(100_000);
        assertThat(sender.request("probe", Map.of("id", id, "text", text), "probed")
                        .get("text")
                        .asString())
                .isEqualTo(text);
    }

    @Test
    void a_member_of_a_y_webrtc_room_keeps_the_document_with_its_own_signalling_server() {
        keepsTheDocument(Map.of("signaling", "ws://11.0.0.3:8800"), "--origin", "*", "--y-webrtc");
    }

    @Test
    void firefox_joins_the_exported_page_from_behind_a_nat_and_edits_and_calls_with_chromium() {
        Child peer = starling(
                OTHER, "cursors", "porch", "--port", "0", "--bootstrap", relay(), "--static-url", ORIGIN + "/room/");
        String link = peer.report("invitation").get("url").asString();
        Page firefox = enter(exportedPage(Browsers.firefox(WEB)), link);
        Page chromium = enter(exportedPage(Browsers.chromium(WEB, CallLink.FAKE_MEDIA)), link);
        firefox.fill("#text", "hello from Firefox");
        awaitText("hello from Firefox", chromium);

        // Both join without devices, which must then start without a new negotiation.
        List<Page> pages = List.of(firefox, chromium);
        pages.forEach(page -> List.of("#call", "#audio", "#video", "#join").forEach(page::click));
        pages.forEach(page ->
                awaitValue(page, "[...starlingCall.links.values()][0].connection.connectionState", "connected"));
        pages.forEach(page -> page.click("#video"));
        String video = "document.querySelectorAll('#tiles video')[1]";
        pages.forEach(page -> await(page, video + ".videoWidth > 160 && " + video + ".currentTime > 0"));
        pages.forEach(page -> page.click("#audio"));
        pages.forEach(page -> eventually(() -> assertThat(CallLink.of(page)).anyMatch(CallLink::carriesMedia)));
        screenshot(firefox, "firefox-call");
        assertThat(browser.errors()).isEmpty();
    }
}
