package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs QUIC in a JVM that may load no native code. */
@Tag("system")
@Timeout(120)
final class WithoutNativeTest {
    static final class Program {
        public static void main(String[] arguments) {
            try (RealWorld world = RealWorld.open()) {
                Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/udp/0/quic-v1"));
                Peer client = world.peer(options -> options.srp(false)
                        .bootstrap(server.addresses().getFirst().toString()));
                Connection connection = client.connect(server.addresses(), Duration.ofSeconds(30));
                connection.ping(Duration.ofSeconds(30));
                System.out.println("connected with " + connection.muxer());
                System.out.println("listening on " + client.addresses());
            }
        }
    }

    @Test
    void a_jvm_without_native_access_connects_over_quic_and_listens_on_it_by_default() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Program.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output)
                .contains("connected with /quic-v1")
                .containsPattern("listening on .*/quic-v1")
                .doesNotContain("restricted method");
    }
}
