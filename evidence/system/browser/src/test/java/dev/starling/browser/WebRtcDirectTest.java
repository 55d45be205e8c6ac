package dev.starling.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** libp2p's webrtc-direct transport. */
final class WebRtcDirectTest extends WebRtcFixture {
    private void echoes(ProcessBuilder call, int bytes) throws IOException {
        byte[] data = new byte[bytes];
        new Random(1).nextBytes(data);
        Path input = Files.write(folder.resolve("input"), data);
        Path output = folder.resolve("output");
        Child.output(call.redirectInput(input.toFile()).redirectOutput(output.toFile()));
        assertThat(output).hasSameBinaryContentAs(input);
    }

    @Test
    void chromium_opens_200_streams_one_after_another() {
        call(testPage(WEB), "libp2p", Map.of("address", directAddress(directHost()), "bytes", 100, "streams", 200));
    }

    @Test
    void chromium_connects_by_v2_while_it_forbids_changes_to_its_offer() {
        byte[] multihash =
                Base64.getUrlDecoder().decode(directAddress(directHost()).replaceFirst(".*certhash/u([^/]+).*", "$1"));
        String fingerprint = HexFormat.ofDelimiter(":").formatHex(multihash, 2, multihash.length);
        Page strict = testPage(WEB, "--force-fieldtrials=WebRTC-NoSdpMangleUfrag/Enabled/");
        assertThat(call(strict, "dialV2", Map.of("ip", "11.0.0.2", "port", 4001, "fingerprint", fingerprint)))
                .as("the bytes of the first Noise message with its framing")
                .isEqualTo(37);
    }

    @Test
    void the_address_is_the_same_after_a_restart() {
        Child first = directHost();
        String address = directAddress(first);
        first.terminate();
        assertThat(directAddress(directHost())).isEqualTo(address);
    }

    @Test
    void js_libp2p_on_node_dials_starling_and_starling_dials_it() throws IOException {
        Child foreign = node(OTHER, "js-peer.mjs", "{\"listen\":[\"/ip4/11.0.0.3/udp/4003/webrtc-direct\"]}");
        JsonNode result =
                foreign.request("exercise", Map.of("address", directAddress(directHost()), "streams", 3), "exercised");
        assertThat(result.has("failure")).as("%s", result).isFalse();
        echoes(HOME.starling("call", directAddress(foreign.report("ready").get("addresses")), "/echo/1.0.0"), 1 << 20);
    }

    @Test
    void commands_that_do_not_use_webrtc_load_none_of_its_classes() throws IOException {
        Child host = closeLater(new Child(loggingClasses("host", "--echo", "--json")));
        Child relay = closeLater(new Child(loggingClasses("seed", "--ephemeral", "--relay", "--json")));
        Child cursors = closeLater(new Child(loggingClasses("cursors", "--port", "0", "--json")));
        relay.report("listening");
        cursors.report("page");
        echoes(loggingClasses("call", host.report("listening").at("/addrs/0").asString(), "/echo/1.0.0"), 10);
        List.of(host, relay, cursors).forEach(Child::terminate);
        String packages = Host.LOCAL.run("grep", "-rho", "dev[.]starling[.][a-z0-9.]*", folder.toString());
        assertThat(packages.lines().distinct())
                .contains("dev.starling.internal.libp2p.swarm.")
                .noneMatch(name -> name.contains(".webrtc."));
    }

    private ProcessBuilder loggingClasses(String... arguments) {
        ProcessBuilder command = STAR.starling(arguments);
        command.environment().put("_JAVA_OPTIONS", "-Xlog:class+load:file=" + folder.resolve("classes-%p"));
        return command;
    }
}
