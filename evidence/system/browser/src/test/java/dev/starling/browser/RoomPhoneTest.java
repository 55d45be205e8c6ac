package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.RoomPage.awaitAcknowledged;
import static dev.starling.browser.RoomPage.awaitCount;
import static dev.starling.browser.RoomPage.awaitTexts;
import static dev.starling.browser.Scripts.js;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The room's page on a phone: new messages and the invitation. */
final class RoomPhoneTest extends RoomFixture {
    @Test
    void the_number_of_new_messages_is_shown_until_the_chat_is_in_sight() {
        Server peer = serve("desk");
        Page ann = visit(peer, "Ann", DESKTOP);
        js(ann, "starlingRoom.say('old')");
        awaitAcknowledged(ann);
        Page ben = visit(peer, "Ben", PHONE);
        ben.waitForSelector("#lines li");
        js(ann, "starlingRoom.say('soup is ready')");
        js(ann, "starlingRoom.say('and bread')");
        awaitTexts(ben, "#unread:visible", "2 new messages");
        assertThat(ben.title()).isEqualTo("(2) desk · Starling");
        screenshot(ben, "room-unread");
        ben.click("#unread");
        awaitCount(ben, "#unread:visible", 0);
        js(ben, "starlingRoom.say('coming')");
        awaitCount(ann, "#lines li", 4);
        assertThat(ann.isVisible("#unread")).isFalse();
        assertThat(ben.title()).isEqualTo("desk · Starling");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void the_exported_page_has_all_its_files_and_shows_its_invitation_as_a_qr_code() throws IOException {
        Site site = site();
        try (Stream<Path> files = Files.list(exportPage())) {
            for (Path file : files.toList()) {
                site.put("/" + file.getFileName(), Files.readString(file));
            }
        }
        String seed = URLEncoder.encode("/ip4/127.0.0.1/udp/9/webrtc-direct/certhash/u" + "A".repeat(46), UTF_8);
        String link = site.origin() + "/index.html#room=our+k%C3%BCche&seed=" + seed + "&stun=0&peer=12D3KooW"
                + "p".repeat(44) + "&key=" + "k".repeat(22);
        // The link names no real seed, so the page must not dial.
        Page ann = open(link, PHONE, "window.RTCPeerConnection = undefined", source("node_modules/jsqr/dist/jsQR.js"));
        ann.waitForSelector("#text");
        ann.click("#share");
        ann.waitForSelector("#invite[open]");
        Object decoded = js(ann, """
                {
                  const image = document.getElementById('code'), side = 300, context = new OffscreenCanvas(side, side).getContext('2d');
                  await image.decode();
                  context.drawImage(image, 0, 0, side, side);
                  return jsQR(context.getImageData(0, 0, side, side).data, side, side)?.data;
                }""");
        screenshot(ann, "room-invitation");
        assertThat(decoded).isEqualTo(link);
        assertThat(browser.errors()).isEmpty();
    }
}
