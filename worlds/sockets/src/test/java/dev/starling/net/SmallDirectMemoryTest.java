package dev.starling.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs peers in a JVM with the limit of direct memory that common buildpacks set. */
@Tag("system")
@Timeout(240)
final class SmallDirectMemoryTest {
    private static final int CLIENTS = 8;
    private static final int BYTES = 2 << 20;
    private static final String PROTOCOL = "/echo/1.0.0";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    static final class Program {
        public static void main(String[] arguments) {
            try (RealWorld world = RealWorld.open()) {
                Peer server = world.peer(options -> options.srp(false).listen(arguments[0]));
                server.handle(PROTOCOL, stream -> stream.write(stream.readAll(BYTES)));
                for (int i = 0; i < CLIENTS; i++) {
                    Peer client = world.peer(options -> options.srp(false));
                    try (Stream stream =
                            client.connect(server.addresses(), TIMEOUT).open(PROTOCOL)) {
                        stream.timeout(TIMEOUT);
                        stream.write(new byte[BYTES]);
                        stream.closeWrite();
                        System.out.println("echoed " + stream.readAll(BYTES).length);
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/udp/0/quic-v1"})
    void eight_event_loops_move_bulk_data_with_ten_mebibytes(String address) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:MaxDirectMemorySize=10m",
                        "-XX:ActiveProcessorCount=8",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Program.class.getName(),
                        address)
                .redirectErrorStream(true)
                .start();

        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output).doesNotContain("OutOfMemoryError");
        assertThat(output.lines()).filteredOn(("echoed " + BYTES)::equals).hasSize(CLIENTS);
    }
}
