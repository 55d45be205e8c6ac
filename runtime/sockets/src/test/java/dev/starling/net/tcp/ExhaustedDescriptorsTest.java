package dev.starling.net.tcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.net.loop.DriverLoop;
import dev.starling.net.udp.WorldClock;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.Cipher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Much starts when it is first needed, which may be after the process has run out of file descriptors. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
class ExhaustedDescriptorsTest {
    /** Prints the number of distinct loops that two links get, without and with free descriptors. */
    static final class TwoLinks {
        private TwoLinks() {}

        public static void main(String[] args) throws IOException {
            try (IoLoops loops = IoLoops.open(LinkOptions.DEFAULT.loops(2), WorldClock.system(), (text, cause) -> {});
                    SocketLinkDriver driver = loops.driver()) {
                List<FileInputStream> files = Descriptors.exhaust();
                // One descriptor is enough to load a class, but not to start a loop.
                files.removeLast().close();
                System.out.println("exhausted: " + loopsOfTwoLinks(driver));
                Descriptors.release(files);
                System.out.println("free: " + loopsOfTwoLinks(driver));
            }
        }

        private static int loopsOfTwoLinks(SocketLinkDriver driver) {
            DriverLoop first = driver.next();
            return first.equals(driver.next()) ? 1 : 2;
        }
    }

    /** Opens a peer, and prints the algorithm of the first cipher of the process, which it creates without a free descriptor. */
    static final class FirstCipher {
        private FirstCipher() {}

        public static void main(String[] args) throws IOException, GeneralSecurityException {
            // The peer closes first, because its threads could not load their classes afterwards.
            try (RealWorld world = RealWorld.open()) {
                world.peer(options -> options.listen("127.0.0.1:0"));
            }
            List<FileInputStream> files = Descriptors.exhaust();
            System.out.println(Cipher.getInstance("AES/GCM/NoPadding").getAlgorithm());
            Descriptors.release(files);
        }
    }

    private static final class Descriptors {
        static List<FileInputStream> exhaust() {
            List<FileInputStream> files = new ArrayList<>();
            try {
                while (true) {
                    files.add(new FileInputStream("/dev/null"));
                }
            } catch (IOException exhausted) {
                return files;
            }
        }

        static void release(List<FileInputStream> files) throws IOException {
            for (FileInputStream file : files) {
                file.close();
            }
        }
    }

    private static List<String> outputOf(Class<?> program) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 300; exec \"$0\" \"$@\"",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        // Otherwise the JVM's threads read the container's limits, and compete for the last descriptor.
                        "-XX:-UseContainerSupport",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        program.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }

    @Test
    void links_share_a_running_loop_until_another_can_start() throws IOException, InterruptedException {
        assertThat(outputOf(TwoLinks.class)).containsSubsequence("exhausted: 1", "free: 2");
    }

    @Test
    void the_first_handshake_needs_no_descriptor_for_the_cipher_policy() throws IOException, InterruptedException {
        assertThat(outputOf(FirstCipher.class)).contains("AES/GCM/NoPadding");
    }
}
