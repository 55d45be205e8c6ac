package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class QuicSwitchTest {
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            try (RealWorld world = RealWorld.open()) {
                try {
                    world.peer(options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1"));
                } catch (PeerException e) {
                    System.out.println(e.code() + ": " + e.getMessage());
                }
                Peer server = world.peer(options -> options.listen("/ip4/127.0.0.1/tcp/0"));
                Multiaddr quic = Multiaddr.parse("/ip4/127.0.0.1/udp/4001/quic-v1/p2p/" + server.peerId());
                System.out.println(world.peer(options -> {})
                        .connect(List.of(quic, server.addresses().getFirst()), Duration.ofSeconds(20))
                        .security());
                Peer byDefault = world.peer(options ->
                        options.bootstrap(server.addresses().getFirst().toString()));
                System.out.println("by default: " + byDefault.addresses());
                System.out.println("supported: " + RealWorld.supportsQuic());
            }
        }
    }

    @Test
    void a_process_with_quic_turned_off_neither_listens_on_it_nor_dials_it() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dstarling.quic=false",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Program.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output.lines())
                .anyMatch(line -> line.startsWith("UNSUPPORTED: QUIC is turned off by -Dstarling.quic=false"))
                .anyMatch(line -> line.contains("QUIC addresses are left out"))
                .anyMatch(line -> line.startsWith("by default: [/ip4/127.0.0.1/tcp/") && !line.contains("quic"))
                .contains("/noise", "supported: false");
    }
}
