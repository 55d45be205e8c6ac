package dev.starling.internal.sockets.tcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.errno.Errno;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.http.ProxySettings;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.internal.sockets.loop.DriverLoop;
import dev.starling.internal.sockets.udp.LocalNetworks;
import dev.starling.internal.sockets.udp.UdpDatagramDriver;
import dev.starling.internal.sockets.udp.WorldClock;
import dev.starling.net.RealWorld;
import dev.starling.peer.protocol.LocalNetwork;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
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

    /** Prints the outcomes of a lookup and of a dial through a proxy, whose event loops cannot start. */
    static final class LookupAndProxy {
        private LookupAndProxy() {}

        public static void main(String[] args) throws IOException, InterruptedException {
            BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();
            // Only an epoll world needs a further loop for a proxy.
            try (IoLoops loops =
                            IoLoops.open(LinkOptions.DEFAULT.epoll(true), WorldClock.system(), (text, cause) -> {});
                    SocketLinkDriver driver = loops.driver()) {
                Multiaddr name = Multiaddr.parse("/dns4/localhost/tcp/1");
                ProxySettings proxies = new ProxySettings(Map.of("https_proxy", "http://127.0.0.1:1"));
                driver.dial(Multiaddr.parse("/ip4/0.0.0.0/tcp/0"), link -> null, (code, text) -> outcomes.add(code));
                System.out.println(driver.transport() + " " + outcomes.poll(60, SECONDS));

                List<FileInputStream> files = Descriptors.exhaust();
                files.removeLast().close();
                driver.resolveTxt("localhost", records -> {}).cancel();
                driver.resolve(name, done -> outcomes.add("lookup: " + done.problems()));
                System.out.println(outcomes.poll(60, SECONDS));
                driver.dialThroughProxy(
                        proxies,
                        "relay.test",
                        443,
                        ip -> true,
                        link -> null,
                        (code, text) -> outcomes.add("proxy: " + code));
                System.out.println(outcomes.poll(60, SECONDS));

                Descriptors.release(files);
                driver.resolve(name, done -> outcomes.add("lookup: " + done.addresses()));
                System.out.println(outcomes.poll(60, SECONDS));
            }
        }
    }

    /** Prints whether the machine's addresses are the same without a free descriptor. */
    static final class OwnAddresses {
        private OwnAddresses() {}

        public static void main(String[] args) throws IOException {
            // A world loads this class when it opens.
            Errno.load();
            Set<IpAddress> before = Set.copyOf(InterfaceAddresses.own());
            List<FileInputStream> files = Descriptors.exhaust();
            Set<IpAddress> after = Set.copyOf(InterfaceAddresses.own());
            Descriptors.release(files);
            System.out.println("kept: " + (!before.isEmpty() && after.equals(before)));
        }
    }

    /** Prints whether the watched networks stay the same when the descriptors run out in the middle of a poll. */
    static final class WatchedNetworks {
        private WatchedNetworks() {}

        public static void main(String[] args) throws IOException, InterruptedException {
            Errno.load();
            List<FileInputStream> files = new ArrayList<>();
            AtomicBoolean exhaust = new AtomicBoolean();
            CountDownLatch exhausted = new CountDownLatch(1);
            LocalNetworks.Filter loopback = one -> {
                if (exhaust.getAndSet(false)) {
                    files.addAll(Descriptors.exhaust());
                    exhausted.countDown();
                }
                return one.isLoopback();
            };
            BlockingQueue<List<LocalNetwork>> polls = new LinkedBlockingQueue<>();
            try (UdpDatagramDriver driver =
                    new UdpDatagramDriver(WorldClock.system(), new LocalNetworks(loopback, true, true, 10_000_000))) {
                driver.networks(polls::add);
                List<LocalNetwork> before = polls.take();
                exhaust.set(true);
                exhausted.await();
                // The poll in progress cannot query an interface, and the later ones cannot even list the interfaces.
                boolean kept = !before.isEmpty();
                for (int remaining = polls.size() + 3; remaining > 0; remaining--) {
                    kept &= polls.take().equals(before);
                }
                Descriptors.release(files);
                System.out.println(kept ? "kept" : "lost");
            }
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
                        "--enable-native-access=ALL-UNNAMED",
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
    void a_lookup_and_a_dial_through_a_proxy_fail_through_their_callbacks() throws IOException, InterruptedException {
        assertThat(String.join("\n", outputOf(LookupAndProxy.class)))
                .containsSubsequence(
                        "EPOLL bad-address",
                        "lookup: [/dns4/localhost/tcp/1: ",
                        Platform.current().openFilesAdvice(),
                        "proxy: no-descriptor",
                        "lookup: [/ip4/127.0.0.1/tcp/1]");
    }

    @Test
    void a_machine_whose_interfaces_cannot_be_listed_keeps_its_addresses() throws IOException, InterruptedException {
        assertThat(outputOf(OwnAddresses.class)).contains("kept: true");
    }

    @Test
    void a_machine_whose_interfaces_cannot_be_queried_keeps_its_networks() throws IOException, InterruptedException {
        assertThat(outputOf(WatchedNetworks.class)).contains("kept");
    }

    @Test
    void the_first_handshake_needs_no_descriptor_for_the_cipher_policy() throws IOException, InterruptedException {
        assertThat(outputOf(FirstCipher.class)).contains("AES/GCM/NoPadding");
    }
}
