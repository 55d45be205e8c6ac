package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Plain data channels with Chromium. */
final class WebRtcChannelsTest extends WebRtcFixture {
    @Test
    void the_mdns_name_of_chromium_is_the_only_candidate_of_either_side() {
        Page page = testPage(new Host("beside"));
        Child peer = channelsHost(new Host("lan"));
        int id = newConnectionId();
        String offer = (String) call(page, "offer", Map.of("id", id));
        assertThat(offer).containsPattern("a=candidate:.* \\S+\\.local ").doesNotContain("192.168.7.");
        call(page, "accept", Map.of("id", id, "sdp", answer(peer, id, offer).replaceAll("a=candidate:.*\r\n", "")));
        call(page, "echo", Map.of("id", id, "count", 1));
    }

    @Test
    void chromium_uses_an_rsa_certificate_as_dtls_server_and_as_client() {
        Page page = testPage(WEB);
        Child peer = channelsHost(STAR);
        for (Offerer offerer : Offerer.values()) {
            call(page, "echo", Map.of("id", connect(page, peer, offerer, Map.of("rsa", true)), "count", 1));
        }
    }

    @Test
    void at_20_percent_loss_unreliable_messages_are_skipped_and_reliable_ones_all_arrive() {
        Page page = testPage(WEB);
        int id = connect(page, channelsHost(STAR), Offerer.PAGE, Map.of());
        call(page, "echo", Map.of("id", id, "count", 1));
        STAR.withLoss(20, () -> {
            Object numbers =
                    call(page, "numbers", Map.of("id", id, "count", 200, "options", Map.of("maxRetransmits", 0)));
            assertThat((List<?>) numbers).hasSizeBetween(21, 189).isSorted().doesNotHaveDuplicates();
            call(page, "echo", Map.of("id", id, "count", 10, "bytes", 3000));
        });
    }

    @Test
    void a_member_of_a_y_webrtc_room_keeps_the_document_with_the_foreign_signalling_server_and_a_password() {
        node(STAR, "signalling-server.mjs");
        String server = "ws://11.0.0.2:4444";
        keepsTheDocument(
                Map.of("signaling", server, "password", "hunter2"),
                "--secret-file",
                secretFile("hunter2"),
                "--y-webrtc",
                server);
    }
}
