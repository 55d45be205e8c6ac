import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.reach.Connectivity;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Connects pairs of new hosts through a relay, and prints the path of each pair as JSON. The argument is the relay. Each line of the
 * input is a command of matrix.mjs, and the pairs run concurrently.
 */
final class Matrix {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int PINGS = 3;

    /** Each host has a new port, so that it cannot use a NAT mapping of an earlier one. */
    private static final AtomicInteger ports = new AtomicInteger(4000);

    public static void main(String[] arguments) {
        for (String line = IO.readln(); line != null && field(line, "command").equals("pair"); line = IO.readln()) {
            String command = line;
            Thread.ofPlatform().start(() -> run(command, arguments[0]));
        }
        Runtime.getRuntime().halt(0);
    }

    private static String field(String json, String name) {
        return json.replaceFirst(".*\"" + name + "\":\"?([^\",}]*).*", "$1");
    }

    private static void run(String command, String relay) {
        String result;
        try (Home called = open(field(command, "called"), relay);
                Home caller = open(field(command, "caller"), relay)) {
            if (!await(() -> isReachable(called.peer()) && isReachable(caller.peer()), TIMEOUT)) {
                throw new IllegalStateException("a host has neither a reservation nor a confirmed address");
            }
            Duration wait = Duration.ofMillis(Long.parseLong(field(command, "waitMs")));
            result = caller.executor()
                    .submit(() -> connect(caller.peer(), called.peer().peerId(), wait))
                    .get();
        } catch (Exception e) {
            result = "\"error\":\"" + e.toString().replaceAll("[^ -~]|[\"\\\\]", " ") + '"';
        }
        IO.println("{\"report\":\"pair\",\"id\":\"%s\",%s}".formatted(field(command, "id"), result));
    }

    private static Home open(String namespace, String relay) throws Exception {
        int port = ports.incrementAndGet();
        return Home.open(namespace, relay, "/ip4/0.0.0.0/tcp/" + port, "/ip4/0.0.0.0/udp/" + port + "/quic-v1");
    }

    private static boolean isReachable(Peer peer) {
        return peer.addresses().stream().anyMatch(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT))
                || !Connectivity.confirmedAddresses(peer).isEmpty();
    }

    /** Dials, and pings on the best connection both while it waits for a direct one and afterwards. A lost ping throws. */
    private static String connect(Peer caller, PeerId called, Duration wait) throws InterruptedException {
        long beganNs = System.nanoTime();
        caller.connect(List.of(Multiaddr.parse("/p2p/" + called)), TIMEOUT);
        boolean direct = await(() -> pingsDirectly(caller, called), wait);
        long elapsedMs = Duration.ofNanos(System.nanoTime() - beganNs).toMillis();
        for (int i = 0; i < PINGS; i++) {
            Thread.sleep(250);
            best(caller, called).ping(TIMEOUT);
        }
        boolean stillDirect = direct && !best(caller, called).relayed();
        return "\"path\":\"%s\",\"ms\":%d".formatted(stillDirect ? "direct" : "relayed", elapsedMs);
    }

    private static boolean pingsDirectly(Peer caller, PeerId called) {
        Connection connection = best(caller, called);
        connection.ping(TIMEOUT);
        return !connection.relayed();
    }

    private static Connection best(Peer caller, PeerId called) {
        return caller.connections().stream()
                .filter(connection -> connection.isOpen() && connection.remote().equals(called))
                .min(Comparator.comparing(Connection::relayed))
                .orElseThrow(() -> new IllegalStateException("the hosts have lost their connection"));
    }

    private static boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        long beganNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - beganNs > timeout.toNanos()) {
                return false;
            }
            Thread.sleep(50);
        }
        return true;
    }
}
