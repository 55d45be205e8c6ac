import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Makes reservations at a relay, each with its own identity and connection, prints "reserved", and keeps them for at
 * most ten minutes. Arguments: COUNT RELAY_ADDRESS…, which are used in turn.
 */
final class Reservations {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int AT_ONCE = 16;
    private static final String HOP = "/libp2p/circuit/relay/0.2.0/hop";

    /** A HopMessage of the type RESERVE, with its length. */
    private static final byte[] RESERVE = {2, 0x08, 0};

    /** The field {@code status} with the value OK. It is the last field of a response. */
    private static final byte[] STATUS_OK = {0x28, 100};

    public static void main(String[] arguments) throws Exception {
        RealWorld world = RealWorld.open();
        List<Future<?>> all = new ArrayList<>();
        try (ExecutorService workers = Executors.newFixedThreadPool(AT_ONCE)) {
            for (int i = 0; i < Integer.parseInt(arguments[0]); i++) {
                Multiaddr relay = Multiaddr.parse(arguments[1 + i % (arguments.length - 1)]);
                all.add(workers.submit(() -> reserve(world, relay)));
            }
        }
        for (Future<?> one : all) {
            one.get();
        }
        System.out.println("reserved");
        Thread.sleep(Duration.ofMinutes(10));
    }

    private static void reserve(RealWorld world, Multiaddr relay) {
        Peer peer = world.peer(options -> options.srp(false).reservesRelays(false));
        try (Stream hop = peer.connect(List.of(relay), TIMEOUT).open(HOP)) {
            hop.timeout(TIMEOUT);
            hop.write(RESERVE);
            byte[] response = hop.readAll(8192);
            int statusAt = Math.max(0, response.length - STATUS_OK.length);
            if (!Arrays.equals(response, statusAt, response.length, STATUS_OK, 0, STATUS_OK.length)) {
                throw new IllegalStateException("the relay refused a reservation: " + Arrays.toString(response));
            }
        }
    }
}
