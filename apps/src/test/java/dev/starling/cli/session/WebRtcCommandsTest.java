package dev.starling.cli.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options for WebRTC. evidence/interop/webrtc tests them with browsers. */
@Timeout(60)
final class WebRtcCommandsTest {
    private static final Pattern DIRECT =
            Pattern.compile("/ip4/[0-9.]+/udp/[0-9]+/webrtc-direct/certhash/[\\w-]+/p2p/\\w+");

    private static String directAddress(Running running) {
        Matcher address = DIRECT.matcher(running.until("webrtc-direct"));
        assertThat(address.find()).isTrue();
        return address.group();
    }

    @ParameterizedTest
    @CsvSource({
        "host --webrtc example.org, --webrtc takes stun:HOST:PORT",
        "host --webrtc turn:192.0.2.7:3478, turn:NAME:PASSWORD@HOST:PORT",
        "seed --relay-webrtc 9000, requires --relay or --all",
        "seed --all --relay-webrtc 65536, a port from 0 to 65535",
        "cursors --static-url http://example.org/, must be an https URL",
        "cursors --static-url https://example.org/, needs --bootstrap",
        "cursors --y-webrtc kitchen, put the room's name before the option",
    })
    void a_wrong_value_is_a_usage_error_with_a_remedy(String arguments, String remedy) {
        Result result = Cli.run(arguments.split(" "));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(remedy);
    }

    @Test
    void the_exported_page_contains_every_file_that_it_refers_to(@TempDir Path folder) throws IOException {
        assertThat(Cli.run("cursors", "--export", folder.toString()).exitCode()).isZero();
        assertThat(Cli.run("cursors", "--export", folder.toString()).exitCode()).isZero();

        Pattern reference = Pattern.compile("(?:from |import\\()'\\./([^']+)'|(?:src|href)=\"([^\"$]+)\"");
        for (String name : List.of("index.html", "page.js", "room.js", "link.js", "call.js", "text.js")) {
            assertThat(reference.matcher(Files.readString(folder.resolve(name))).results())
                    .isNotEmpty()
                    .allSatisfy(found -> assertThat(folder.resolve(found.group(found.group(1) == null ? 2 : 1)))
                            .exists());
        }
    }

    @Test
    void an_export_does_not_replace_the_files_of_another_site(@TempDir Path folder) throws IOException {
        Path index = Files.writeString(folder.resolve("index.html"), "mine");

        assertThat(Cli.run("cursors", "--export", folder.toString()).err()).contains("choose an empty folder");
        assertThat(index).hasContent("mine");
    }

    @Test
    @Tag("system")
    void a_command_dials_the_address_that_a_host_prints() throws InterruptedException {
        Running host = new Cli().start("host", "--listen", "/ip4/127.0.0.1/udp/0/webrtc-direct", "--echo", "--json");

        assertThat(new Cli()
                        .reads("hello")
                        .call("call", directAddress(host), "/echo/1.0.0")
                        .out())
                .isEqualTo("hello");
        host.stop();
    }

    @Test
    @Tag("system")
    void a_seed_advertises_its_listener_at_the_announced_address() throws InterruptedException {
        Running seed = new Cli()
                .start("seed --ephemeral --listen 127.0.0.1:0 --announce 192.0.2.7 --relay --relay-webrtc 0 --json"
                        .split(" "));

        assertThat(directAddress(seed)).startsWith("/ip4/192.0.2.7/udp/");
        assertThat(seed.firstLine())
                .containsPattern("\"relay\":\\[\"[^\"]+/tcp/[^\"]+\"[^]]*],")
                .containsOnlyOnce("webrtc-direct");
        seed.stop();
    }

    @Test
    @Tag("system")
    void a_seed_fails_if_the_port_that_it_was_given_is_in_use() throws IOException {
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            String port = String.valueOf(taken.getLocalPort());
            Result result =
                    Cli.run("seed", "--ephemeral", "--listen", "127.0.0.1:0", "--relay", "--relay-webrtc", port);

            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains(port);
        }
    }
}
