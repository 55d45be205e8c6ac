package dev.starling.browser;

import static dev.starling.browser.Scripts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** webrtc-direct with Kubo, which uses pion. */
@Tag("quick")
final class WebRtcKuboTest extends WebRtcFixture {
    private static final String ECHO_CLIENT = """
            const data = require('crypto').randomBytes(8 << 20), parts = [];
            let left = data.length;
            require('net').connect(7000, '127.0.0.1').on('close', () => process.exit(2)).on('data', part => {
              parts.push(part);
              if ((left -= part.length) <= 0) process.exit(Buffer.concat(parts).equals(data) ? 0 : 1);
            }).write(data);""";

    private ProcessBuilder command(String... arguments) {
        ProcessBuilder command = OTHER.command("ipfs", arguments);
        command.environment().putAll(Map.of("IPFS_PATH", folder.resolve("ipfs").toString(), "IPFS_TELEMETRY", "off"));
        return command;
    }

    private String ipfs(String... arguments) {
        return Child.output(command(arguments));
    }

    @Test
    void kubo_dials_starling_and_starling_dials_kubo() {
        // The profile "test" removes the bootstrap peers and every other use of public servers.
        ipfs("init", "--profile", "test");
        ipfs("config", "--json", "Addresses.Swarm", "[\"/ip4/11.0.0.3/udp/4001/webrtc-direct\"]");
        Child daemon = closeLater(new Child(command("daemon")));
        Child host = directHost();
        String address = directAddress(host);
        String peerId = address.substring(address.lastIndexOf('/') + 1);
        eventually(() -> assertThat(daemon.printed()).contains("Daemon is ready"));
        JsonNode kubo = Child.JSON.readTree(ipfs("id"));
        ipfs("swarm", "connect", address);
        assertThat(ipfs("ping", "-n", "2", peerId)).contains("Average latency");
        host.report("identified", "peerId", kubo.get("ID").asString());

        String kuboAddress = directAddress(kubo.get("Addresses"));
        assertThat(Child.output(HOME.starling("identify", kuboAddress, "--json")))
                .contains("kubo");
        Child.output(HOME.starling("ping", kuboAddress, "--count", "2"));

        // Kubo forwards a local port to the echo service, which moves data in bulk through pion.
        ipfs("config", "--json", "Experimental.Libp2pStreamMounting", "true");
        ipfs("p2p", "forward", "--allow-custom-protocol", "/echo/1.0.0", "/ip4/127.0.0.1/tcp/7000", "/p2p/" + peerId);
        OTHER.run("node", "-e", ECHO_CLIENT);
    }
}
