import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.Perf;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Saturates a link with one stream, and pings in turn on that stream's connection and on a separate one. Prints both
 * median round trips in milliseconds. Arguments: ADDRESS download|upload SECONDS.
 */
final class LoadedPing {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SLOW_START = Duration.ofSeconds(3);
    private static final long ENDLESS_BYTES = 1L << 40;

    public static void main(String[] arguments) throws InterruptedException {
        List<Multiaddr> host = List.of(Multiaddr.parse(arguments[0]));
        boolean upload = arguments[1].equals("upload");
        RealWorld world = RealWorld.open();
        Connection loaded = world.peer(options -> options.srp(false)).connect(host, TIMEOUT);
        Connection separate = world.peer(options -> options.srp(false)).connect(host, TIMEOUT);
        AtomicReference<PeerException> failure = new AtomicReference<>();
        Thread.ofVirtual().start(() -> {
            try {
                Perf.run(world, loaded, upload ? ENDLESS_BYTES : 0, upload ? 0 : ENDLESS_BYTES, bytes -> {});
            } catch (PeerException e) {
                failure.set(e);
            }
        });
        Thread.sleep(SLOW_START);
        List<Duration> onLoaded = new ArrayList<>();
        List<Duration> onSeparate = new ArrayList<>();
        long endNs = System.nanoTime() + Duration.ofSeconds(Long.parseLong(arguments[2])).toNanos();
        do {
            onLoaded.add(loaded.ping(TIMEOUT));
            onSeparate.add(separate.ping(TIMEOUT));
        } while (System.nanoTime() < endNs);
        if (failure.get() != null) {
            throw failure.get();
        }
        System.out.println(medianMs(onLoaded) + " " + medianMs(onSeparate));
        world.close();
    }

    private static double medianMs(List<Duration> times) {
        return times.stream().sorted().toList().get(times.size() / 2).toNanos() / 1e6;
    }
}
