package dev.starling.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks which classes a new JVM loads for its first connections. */
@Tag("system")
@Timeout(120)
final class StartUpTest {
    static final class Program {
        private static final Duration TIMEOUT = Duration.ofSeconds(30);

        public static void main(String[] arguments) {
            try (RealWorld world = RealWorld.open()) {
                connect(world, "/ip4/127.0.0.1/udp/0/quic-v1", "tls");
                connect(world, "/ip4/127.0.0.1/tcp/0", "tls");
                connect(world, "/ip4/127.0.0.1/tcp/0", "noise");
                System.out.println("BUSY");
                for (int i = 0; i < 10; i++) {
                    connect(world, "/ip4/127.0.0.1/tcp/0", "noise");
                }
            }
        }

        private static void connect(RealWorld world, String listen, String security) {
            Peer server = world.peer(options -> options.listen(listen));
            world.peer(options -> options.security(List.of(security)))
                    .connect(server.addresses(), TIMEOUT)
                    .ping(TIMEOUT);
        }
    }

    @Test
    void bouncy_castle_is_loaded_only_after_several_handshakes_and_the_group_protocol_not_at_all() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-verbose:class",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Program.class.getName())
                .redirectErrorStream(true)
                .start();
        List<String> lines = new String(process.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
        assertThat(process.waitFor())
                .as("%s", lines.stream().filter(line -> !line.startsWith("[")).toList())
                .isZero();
        assertThat(lines.stream().takeWhile(line -> !line.contains("BUSY")))
                .noneMatch(line -> line.contains(" org.bouncycastle."));
        assertThat(lines)
                .anyMatch(line -> line.contains(" org.bouncycastle."))
                .noneMatch(line -> line.contains(".SrpContext "));
    }
}
