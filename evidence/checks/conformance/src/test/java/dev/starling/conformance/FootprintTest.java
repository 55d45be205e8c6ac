package dev.starling.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.Documents;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.webrtc.WebRtc;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Lists what the library adds to a new JVM after each step of an application: global settings, platform threads and sockets. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
class FootprintTest {
    @Test
    void the_library_changes_no_global_setting_and_opens_only_what_is_used(@TempDir Path folder) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Application.class.getName(),
                        folder.toString())
                .redirectError(folder.resolve("stderr").toFile())
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as(Files.readString(folder.resolve("stderr")))
                .isZero();
        assertThat(output.lines())
                .containsExactly(
                        "a world: threads [], sockets {}, settings []",
                        "a peer with a state folder, and its status: threads [starling-store-state], sockets {}, settings []",
                        "a TCP listener: threads [starling-io, starling-store-state], sockets {tcp=1}, settings []",
                        "a connection: threads [starling-io, starling-store-state], sockets {tcp=3}, settings []",
                        "a document: threads [starling-io, starling-store-state], sockets {tcp=3}, settings []",
                        "a group: threads [starling-client, starling-io, starling-store-state], sockets {tcp=3, udp=2}, settings []",
                        "closed, after QUIC and WebRTC: threads [], sockets {}, settings []",
                        "a simulation: threads [simulation watchdog], sockets {}, settings []");
    }

    /** The program in the new JVM. */
    static final class Application {
        private static final Duration TIMEOUT = Duration.ofSeconds(60);
        /** The threads that the JDK starts for virtual threads. */
        private static final String JDK_THREADS = "ForkJoinPool.*|VirtualThread.*|.*Poller";

        private final Set<String> settingsBefore = settings();
        private final Set<String> threadsBefore = threads();

        public static void main(String[] arguments) throws IOException {
            // The JDK sets the property user.timezone on first use.
            TimeZone.getDefault();
            new Application().run(Path.of(arguments[0]));
        }

        private void run(Path folder) throws IOException {
            try (StateFolder state = StateFolder.open(folder.resolve("state"));
                    World world = RealWorld.open()) {
                report("a world");
                Peer client = world.peer(options -> options.label("client").store(state.store()));
                assertThat(client.status().links()).as(client.toString()).isEmpty();
                report("a peer with a state folder, and its status");
                Peer server = world.peer(options -> options.listen("/ip4/127.0.0.1/tcp/0"));
                report("a TCP listener");
                client.connect(server.addresses(), TIMEOUT).ping(TIMEOUT);
                report("a connection");
                Documents.on(client).open("notes", "secret");
                report("a document");
                client.joinGroup("birds", "nest");
                report("a group");
                Peer quic = world.peer(options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1"));
                client.connect(quic.addresses(), TIMEOUT).ping(TIMEOUT);
                WebRtc.open(client, options -> options.bind("127.0.0.1")).offer();
            }
            report("closed, after QUIC and WebRTC");
            try (World world = SimulatedWorld.seeded(1)) {
                world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"))
                        .joinGroup("birds", "nest")
                        .subscribe(message -> {});
                report("a simulation");
            }
        }

        private void report(String step) throws IOException {
            Set<String> threads = threads();
            threads.removeAll(threadsBefore);
            Set<String> settings = settings();
            settings.removeAll(settingsBefore);
            System.out.println(step + ": threads " + threads + ", sockets " + sockets() + ", settings " + settings);
        }

        private static Set<String> settings() {
            Set<String> all = new TreeSet<>();
            System.getProperties().forEach((name, value) -> all.add(name + "=" + value));
            all.add("providers " + Arrays.toString(Security.getProviders()));
            all.add("uncaught exceptions " + Thread.getDefaultUncaughtExceptionHandler());
            return all;
        }

        private static Set<String> threads() {
            Set<String> names = new TreeSet<>();
            for (Thread thread : Thread.getAllStackTraces().keySet()) {
                if (!thread.getName().matches(JDK_THREADS)) {
                    names.add(thread.getName().replaceAll("-[0-9]+$", ""));
                }
            }
            return names;
        }

        /** Counts the IP sockets of this process, by matching its descriptors with the kernel's tables. */
        private static Map<String, Integer> sockets() throws IOException {
            Set<String> open = new HashSet<>();
            try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
                for (Path descriptor : descriptors.toList()) {
                    try {
                        open.add(Files.readSymbolicLink(descriptor).toString());
                    } catch (IOException closedMeanwhile) {
                        // It is not open any more.
                    }
                }
            }
            Map<String, Integer> counts = new TreeMap<>();
            for (String protocol : List.of("tcp", "udp")) {
                List<String> rows = new ArrayList<>(Files.readAllLines(Path.of("/proc/self/net/" + protocol)));
                Path ipv6 = Path.of("/proc/self/net/" + protocol + "6");
                if (Files.exists(ipv6)) {
                    rows.addAll(Files.readAllLines(ipv6));
                }
                rows.stream()
                        .map(row -> "socket:[" + row.strip().split("\\s+")[9] + "]")
                        .filter(open::remove)
                        .forEach(socket -> counts.merge(protocol, 1, Integer::sum));
            }
            return counts;
        }
    }
}
