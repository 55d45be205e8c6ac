package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Where there is no native code for QUIC, or none may be loaded: a process of its own. */
@Tag("system")
class WithoutNativeTest {
    /** Listens on QUIC, then on TCP, and connects over that although QUIC addresses come first. */
    static final class Program {
        public static void main(String[] args) {
            try (RealWorld world = RealWorld.open()) {
                try {
                    world.peer(options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1"));
                } catch (PeerException e) {
                    System.out.println(e.code() + ": " + e.getMessage());
                }
                Peer server = world.peer(
                        options -> options.listen("/ip4/127.0.0.1/tcp/0").announce("/ip4/127.0.0.1/udp/4001/quic-v1"));
                Peer client = world.peer(options -> {});
                System.out.println(client.connect(server.addresses(), Duration.ofSeconds(20))
                        .security());
                Peer byDefault = world.peer(options ->
                        options.bootstrap(server.addresses().getFirst().toString()));
                System.out.println("by default: " + byDefault.addresses());
            }
        }
    }

    private static List<String> run(String... options) throws Exception {
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String without = Arrays.stream(all.split(File.pathSeparator))
                .filter(jar -> !jar.contains("netty-codec-native-quic"))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", options.length == 0 ? all : without, Program.class.getName()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }

    @Test
    void a_platform_without_the_library_is_told_what_to_add_and_goes_on_with_tcp() throws Exception {
        assertThat(run("--enable-native-access=ALL-UNNAMED"))
                .anyMatch(line -> line.startsWith("UNSUPPORTED: there is no QUIC for this platform")
                        && line.contains("add io.netty:netty-codec-native-quic with its classifier"))
                .anyMatch(line -> line.contains("listening on TCP only: "))
                .anyMatch(line -> line.startsWith("by default: [/ip4/127.0.0.1/tcp/") && !line.contains("quic"))
                .contains("/noise");
    }

    @Test
    void a_jvm_that_may_load_no_native_code_is_told_the_flag_and_goes_on_with_tcp() throws Exception {
        assertThat(run())
                .anyMatch(
                        line -> line.startsWith("UNSUPPORTED: ") && line.contains("--enable-native-access=ALL-UNNAMED"))
                .anyMatch(line -> line.contains("listening on TCP only: "))
                .anyMatch(line -> line.startsWith("by default: [/ip4/127.0.0.1/tcp/") && !line.contains("quic"))
                .contains("/noise");
    }
}
