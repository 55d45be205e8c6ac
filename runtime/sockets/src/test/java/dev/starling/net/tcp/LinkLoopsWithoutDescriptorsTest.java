package dev.starling.net.tcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.loop.DriverLoop;
import dev.starling.net.udp.WorldClock;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Event loops start when they are first needed, which may be after the process has run out of file descriptors. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
class LinkLoopsWithoutDescriptorsTest {
    /** Prints the number of distinct loops that two links get, without and with free descriptors. */
    static final class Child {
        private Child() {}

        public static void main(String[] args) throws IOException {
            try (IoLoops loops = IoLoops.open(LinkOptions.DEFAULT.loops(2), WorldClock.system(), (text, cause) -> {});
                    SocketLinkDriver driver = loops.driver()) {
                List<FileInputStream> files = exhaustDescriptors();
                // One descriptor is enough to load a class, but not to start a loop.
                files.removeLast().close();
                System.out.println("exhausted: " + loopsOfTwoLinks(driver));
                for (FileInputStream file : files) {
                    file.close();
                }
                System.out.println("free: " + loopsOfTwoLinks(driver));
            }
        }

        private static int loopsOfTwoLinks(SocketLinkDriver driver) {
            DriverLoop first = driver.next();
            return first.equals(driver.next()) ? 1 : 2;
        }

        private static List<FileInputStream> exhaustDescriptors() {
            List<FileInputStream> files = new ArrayList<>();
            try {
                while (true) {
                    files.add(new FileInputStream("/dev/null"));
                }
            } catch (IOException exhausted) {
                return files;
            }
        }
    }

    @Test
    void links_share_a_running_loop_until_another_can_start() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 300; exec \"$0\" \"$@\"",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        // Otherwise the JVM's threads read the container's limits, and compete for the last descriptor.
                        "-XX:-UseContainerSupport",
                        "-Xint",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Child.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output.lines()).containsSubsequence("exhausted: 1", "free: 2");
    }
}
