package dev.starling.quic;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.time.Duration;

/** A peer with default limits on loopback, in a child JVM with a heap of 64 MiB. That JVM exits when it runs out of memory or reports a bug. */
final class CappedPeer implements AutoCloseable {
    static final String ECHO = "/echo";
    static final String STALLED = "/stalled";
    static final String SOURCE = "/source";

    final Multiaddr address;

    private final Process process;

    CappedPeer() throws IOException {
        process = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx64m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:+DisplayVMOutputToStderr",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        CappedPeer.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        address = Multiaddr.parse(process.inputReader(UTF_8).readLine());
    }

    int port() {
        return address.endpoint().orElseThrow().port();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    long counter(String name) {
        try {
            process.outputWriter(UTF_8).append(name).append('\n').flush();
            return Long.parseLong(process.inputReader(UTF_8).readLine());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Prints the address, and then the value of each counter that the input names. */
    public static void main(String[] arguments) {
        RealWorld world = RealWorld.open((text, cause) -> {
            System.err.println(text + ": " + cause);
            Runtime.getRuntime().halt(1);
        });
        Peer peer = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/udp/0/quic-v1"));
        byte[] block = new byte[16 << 10];
        peer.handle(ECHO, stream -> stream.write(stream.readAll(1 << 20)));
        peer.handle(STALLED, stream -> {
            while (stream.connection().isOpen()) {
                world.sleep(Duration.ofMillis(500));
            }
        });
        peer.handle(SOURCE, stream -> {
            while (stream.connection().isOpen()) {
                stream.write(block);
            }
        });
        System.out.println(peer.addresses().getFirst());
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(name -> System.out.println(peer.status().counters().getOrDefault("links." + name, 0L)));
        Runtime.getRuntime().halt(0);
    }
}
