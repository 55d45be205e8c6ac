package dev.starling.net.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("system")
@EnabledOnOs(value = OS.LINUX, disabledReason = "The test needs a network namespace.")
class ForwardedPortTest {
    private static final List<String> LINKS = List.of("one", "two");

    /** Each link has the port's machine at fe80::1, and a client at fe80::2. */
    private static final String SETUP = """
            set -e
            for link in one two; do
              ip link add $link type veth peer name $link-client
              ip link set $link up
              ip link set $link-client up
              ip address add fe80::1/64 dev $link nodad
              ip address add fe80::2/64 dev $link-client nodad
            done
            exec "$@"
            """;

    private static int runWithTwoLinks(Path log, String... command) throws IOException, InterruptedException {
        List<String> line =
                new ArrayList<>(List.of("env", "unshare", "--net", "--map-root-user", "sh", "-c", SETUP, "sh"));
        line.addAll(List.of(command));
        Process process = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            return process.waitFor();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    @Timeout(120)
    void clients_with_the_same_link_local_address_get_their_own_responses(@TempDir Path folder)
            throws IOException, InterruptedException {
        Path log = folder.resolve("log");
        assumeTrue(runWithTwoLinks(log, "true") == 0, "this user cannot create a network namespace with IPv6 links");
        int exitCode = runWithTwoLinks(
                log,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                ForwardedPortTest.class.getName());
        assertThat(exitCode).as(Files.readString(log)).isZero();
    }

    /** Runs in the namespace. Both clients send before the port responds to either. */
    public static void main(String[] arguments) throws IOException {
        Map<String, DatagramSocket> clients = new LinkedHashMap<>();
        Map<String, UdpSockets.Flow> flows = new LinkedHashMap<>();
        try (ForwardedPort port = new ForwardedPort(new InetSocketAddress("::", 5300), 1 << 16)) {
            for (String link : LINKS) {
                DatagramSocket client = new DatagramSocket(new InetSocketAddress("fe80::2%" + link + "-client", 5301));
                client.setSoTimeout(20_000);
                clients.put(link, client);
                InetSocketAddress to = new InetSocketAddress("fe80::1%" + link + "-client", 5300);
                // A new link drops its first packets.
                while (!flows.containsKey(link)) {
                    client.send(new DatagramPacket(link.getBytes(UTF_8), link.length(), to));
                    port.receive(
                            500,
                            (flow, payload) -> flows.put(UTF_8.decode(payload).toString(), flow));
                }
            }
            flows.forEach((link, flow) -> port.send(UTF_8.encode(link), flow));
            assertThat(flows.values()).doesNotHaveDuplicates();
            for (String link : LINKS) {
                DatagramPacket response = new DatagramPacket(new byte[16], 16);
                Objects.requireNonNull(clients.get(link)).receive(response);
                assertThat(new String(response.getData(), 0, response.getLength(), UTF_8))
                        .isEqualTo(link);
            }
        }
    }
}
