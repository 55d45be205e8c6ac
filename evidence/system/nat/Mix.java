import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Lets all hosts dial each other at once, and prints the totals as JSON. The arguments are the relay and the namespaces. */
final class Mix {
    private static final Duration MINUTE = Duration.ofSeconds(60);
    private static final int REHEARSING = 14;
    private static final int PORT = 4001;

    private static final Map<Home, Set<PeerId>> dialing = new ConcurrentHashMap<>();
    private static final AtomicReference<String> firstFailure = new AtomicReference<>("");

    public static void main(String[] arguments) throws Exception {
        List<String> namespaces = List.of(arguments).subList(1, arguments.length);
        rehearse(namespaces.subList(0, Math.min(REHEARSING, namespaces.size())), arguments[0]);
        List<Home> homes = open(namespaces, arguments[0], PORT);
        // As in the simulator: they have been there for a while.
        Thread.sleep(Duration.ofSeconds(10));
        measure(homes);
        // The namespaces end with the script, and nobody needs a farewell.
        Runtime.getRuntime().halt(0);
    }

    /** Other peers, on other ports, run the code once before, so that the minute is not the compiler's. */
    private static void rehearse(List<String> namespaces, String relay) throws Exception {
        List<Home> homes = open(namespaces, relay, PORT + 1);
        callAll(homes);
        Thread.sleep(Duration.ofSeconds(8));
        homes.forEach(Home::close);
        firstFailure.set("");
    }

    /** Returns when all have a place at the relay. */
    private static List<Home> open(List<String> namespaces, String relay, int port) throws Exception {
        List<Home> homes = new ArrayList<>();
        for (String namespace : namespaces) {
            homes.add(Home.open(namespace, relay, "/ip4/0.0.0.0/tcp/" + port));
            dialing.put(homes.getLast(), ConcurrentHashMap.newKeySet());
        }
        long beganNs = System.nanoTime();
        while (!homes.stream().allMatch(Mix::hasPlace)) {
            if (System.nanoTime() - beganNs > MINUTE.toNanos()) {
                throw new IllegalStateException("not all homes have a place at the relay after a minute");
            }
            Thread.sleep(100);
        }
        return homes;
    }

    /** Each calls those before it with whom it has no connection, and is not calling yet; how many calls that are. */
    private static int callAll(List<Home> homes) {
        int calls = 0;
        for (int i = 0; i < homes.size(); i++) {
            Home caller = homes.get(i);
            Set<PeerId> busy = new HashSet<>(dialing.get(caller));
            busy.addAll(partners(caller, any -> true));
            for (Home home : homes.subList(0, i)) {
                PeerId called = home.peer().peerId();
                if (!busy.contains(called)) {
                    calls++;
                    dialing.get(caller).add(called);
                    caller.executor().execute(() -> caller.world().spawn("call", () -> call(caller, called)));
                }
            }
        }
        return calls;
    }

    private static void measure(List<Home> homes) throws InterruptedException {
        long beganNs = System.nanoTime();
        callAll(homes);
        int pairs = homes.size() * (homes.size() - 1) / 2;
        Long connectedMs = null;
        int connected = 0;
        int direct = 0;
        int again = 0;
        List<Integer> course = new ArrayList<>();
        while (true) {
            Thread.sleep(1000);
            int nowConnected = pairsWith(homes, any -> true);
            int nowDirect = pairsWith(homes, one -> !one.relayed());
            long ms = (System.nanoTime() - beganNs) / 1_000_000;
            if (ms > MINUTE.toMillis()) {
                break;
            }
            again += callAll(homes);
            connected = nowConnected;
            direct = nowDirect;
            connectedMs = connectedMs == null && connected == pairs ? Long.valueOf(ms) : connectedMs;
            if (ms >= 5000L * (course.size() + 1)) {
                course.add(direct);
            }
        }
        System.out.printf(
                "{\"event\":\"run\",\"pairs\":%d,\"connected\":%d,\"direct\":%d,\"connectedMs\":%s,\"directEvery5s\":%s,"
                        + "\"calledAgain\":%d,\"firstFailure\":\"%s\",\"counters\":{%s}}%n",
                pairs, connected, direct, connectedMs, course, again,
                firstFailure.get().replaceAll("[^ -~]|[\"\\\\]", " "), counters(homes));
        System.out.flush();
    }

    private static boolean hasPlace(Home home) {
        return home.peer().addresses().stream().anyMatch(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT));
    }

    private static void call(Home caller, PeerId called) {
        try {
            caller.peer().connect(List.of(Multiaddr.parse("/p2p/" + called)), MINUTE);
        } catch (PeerException unreached) {
            firstFailure.compareAndSet("", String.valueOf(unreached.getMessage()));
        } finally {
            dialing.get(caller).remove(called);
        }
    }

    private static Set<PeerId> partners(Home home, Predicate<Connection> wanted) {
        return home.peer().connections().stream()
                .filter(one -> one.isOpen() && wanted.test(one))
                .map(Connection::remote)
                .collect(Collectors.toSet());
    }

    /** Both ends have to have such a connection. */
    private static int pairsWith(List<Home> homes, Predicate<Connection> wanted) {
        List<Set<PeerId>> has = homes.stream().map(home -> partners(home, wanted)).toList();
        int pairs = 0;
        for (int i = 0; i < homes.size(); i++) {
            for (int k = 0; k < i; k++) {
                boolean both = has.get(i).contains(homes.get(k).peer().peerId())
                        && has.get(k).contains(homes.get(i).peer().peerId());
                pairs += both ? 1 : 0;
            }
        }
        return pairs;
    }

    /** Of all hosts together. */
    private static String counters(List<Home> homes) {
        Map<String, Long> all = new TreeMap<>();
        homes.forEach(home -> home.peer().status().counters().forEach((name, value) -> all.merge(name, value, Long::sum)));
        return all.entrySet().stream()
                .filter(one -> one.getValue() != 0)
                .map(one -> '"' + one.getKey() + "\":" + one.getValue())
                .collect(Collectors.joining(","));
    }
}
