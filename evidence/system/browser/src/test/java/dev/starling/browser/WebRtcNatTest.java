package dev.starling.browser;

import static dev.starling.browser.Scripts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Chromium and Starling cross two cone NATs directly, and two symmetric NATs by TURN. */
final class WebRtcNatTest extends WebRtcFixture {
    private static final String SERVER = "11.0.0.1:3478";
    private static final String STUN = "stun:" + SERVER;
    private static final List<?> ICE_SERVERS = List.of(Map.of("urls", STUN));

    private String turnPassword() throws IOException {
        seed();
        return Files.readString(turnCredentials()).strip().substring("starling:".length());
    }

    private static void awaitWebRtcConnection(Child peer) {
        peer.report(
                "connection",
                event -> event.get("state").asString().equals("open")
                        && event.get("address").asString().endsWith("/webrtc"));
    }

    private static Optional<String> addressForBrowsers(JsonNode event) {
        return directAddresses(event.get("addrs"))
                .filter(address -> address.contains("/p2p-circuit/webrtc/"))
                .findFirst();
    }

    @ParameterizedTest(name = "symmetric: {0}")
    @ValueSource(booleans = {false, true})
    void a_data_channel_crosses_two_nats(boolean symmetric) throws IOException {
        Map<String, ?> turn = Map.of("address", SERVER, "username", "starling", "credential", turnPassword());
        Child peer = channelsHost(symmetric ? HOME_SYMMETRIC : HOME, Map.of("turn", turn), "-XX:TieredStopAtLevel=1");
        Page page = testPage(symmetric ? WEB_SYMMETRIC : WEB);
        for (Offerer offerer : Offerer.values()) {
            int id = connect(page, peer, offerer, Map.of("iceServers", ICE_SERVERS));
            call(page, "echo", Map.of("id", id, "count", 2));
            eventually(() -> assertThat(peer.request("status", Map.of("id", id), "status")
                            .get("relayed")
                            .asBoolean())
                    .isEqualTo(symmetric));
        }
    }

    @ParameterizedTest(name = "symmetric: {0}")
    @ValueSource(booleans = {false, true})
    void js_libp2p_in_chromium_signals_through_the_relay_and_crosses_two_nats(boolean symmetric) {
        String ice = symmetric ? "turn:" + SERVER : STUN;
        Child peer =
                starling(symmetric ? HOME_SYMMETRIC : HOME, "host", "--echo", "--bootstrap", relay(), "--webrtc", ice);
        Page page = testPage(symmetric ? WEB_SYMMETRIC : WEB);
        String address = addressForBrowsers(peer.report(
                        "reached", event -> addressForBrowsers(event).isPresent()))
                .orElseThrow();
        Map<?, ?> result = (Map<?, ?>) call(page, "libp2p", Map.of("address", address, "iceServers", ICE_SERVERS));
        assertThat(result.get("limited")).as("the use of the circuit relay").isEqualTo(false);
        awaitWebRtcConnection(peer);
    }

    @Test
    void starling_dials_js_libp2p_in_chromium() {
        String relay = seed().at("/webrtc/0").asString();
        String address =
                (String) call(testPage(WEB), "libp2pListen", Map.of("relay", relay, "iceServers", ICE_SERVERS));
        awaitWebRtcConnection(starling(HOME, "host", "--bootstrap", address, "--webrtc", STUN));
    }
}
