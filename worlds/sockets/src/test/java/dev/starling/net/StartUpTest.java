package dev.starling.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks which classes a new JVM loads for its first connections, and the JVM options that the guide recommends. */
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

    @Test
    void the_options_of_the_guide_work_with_a_missing_a_new_and_a_damaged_archive(@TempDir Path folder)
            throws Exception {
        String guide = Files.readString(Path.of("../../docs/how-to/use-the-library.md"));
        int start = guide.indexOf("# starling.args");
        Files.writeString(folder.resolve("starling.args"), guide.substring(start, guide.indexOf("```", start)));
        Path archive = folder.resolve("application.jsa");

        runWithRecipe(folder);
        assertThat(archive).as("an ordinary run needs no writable folder").doesNotExist();

        runWithRecipe(folder, "-XX:+AutoCreateSharedArchive");
        byte[] content = Files.readAllBytes(archive);
        runWithRecipe(folder);

        Arrays.fill(content, content.length / 4, content.length, (byte) 0x55);
        assertThat(archive.toFile().setWritable(true)).isTrue();
        Files.write(archive, content);
        runWithRecipe(folder);
    }

    /** The program is in BouncyCastle's jar, because the JVM would warn on stdout about each signed class that it cannot archive. */
    private static void runWithRecipe(Path folder, String... moreOptions) throws Exception {
        Class<?> program = Class.forName("org.bouncycastle.LICENSE");
        Path jar = Path.of(
                program.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "@starling.args"));
        command.addAll(List.of(moreOptions));
        command.addAll(List.of("-cp", jar.toString(), program.getName()));

        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output).doesNotContainIgnoringCase("warning").doesNotContainIgnoringCase("error");
    }
}
