import dev.starling.internal.host.Perf;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Downloads over QUIC on loopback, with both ends in this process, and prints the CPU seconds of one download after a warm-up with
 * three times its size. The argument is the number of bytes.
 */
final class WarmQuic {
    public static void main(String[] arguments) throws Exception {
        LongConsumer download = starling(options -> options.srp(false));
        long bytes = Long.parseLong(arguments[0]);
        // The optimizing compiler is still busy during the second gibibyte.
        download.accept(3 * bytes);
        Duration before = cpuTime();
        download.accept(bytes);
        System.out.println(cpuTime().minus(before).toMillis() / 1e3);
        System.exit(0);
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    private static LongConsumer starling(Consumer<PeerOptions> options) {
        RealWorld world = RealWorld.open();
        Peer server = world.peer(options.andThen(more -> more.listen("/ip4/127.0.0.1/udp/0/quic-v1")));
        server.handle(Perf.PROTOCOL, Perf.server());
        Connection connection = world.peer(options).connect(server.addresses(), Duration.ofSeconds(30));
        return bytes -> Perf.run(world, connection, 0, bytes, received -> {});
    }
}
