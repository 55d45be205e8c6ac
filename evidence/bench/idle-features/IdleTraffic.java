import dev.starling.dht.Dht;
import dev.starling.documents.Documents;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Peer;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.Gossip;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Prints the bytes that idle members behind port-restricted NATs and their seed send in a day, with IPv4 headers, divided by the number of
 * members. The measured hour includes the renewal of reservations and registrations.
 */
public final class IdleTraffic {
    private static final List<String> FEATURES = List.of("connection", "topic", "document", "group", "dht");
    private static final Duration WARM_UP = Duration.ofMinutes(20);
    private static final int TCP_HEADER_BYTES = 40;
    private static final int UDP_HEADER_BYTES = 28;

    private IdleTraffic() {}

    public static void main(String[] arguments) {
        List<String> features = arguments.length == 0 ? FEATURES : List.of(arguments);
        if (!FEATURES.containsAll(features)) {
            System.err.println("the features are " + FEATURES + ", not " + features);
            System.exit(2);
        }
        System.out.println("| MB a day for each member | one, with 2 members | ten, with 2 members | one, with 20 members |");
        for (String feature : features) {
            boolean countable = !List.of("connection", "dht").contains(feature);
            System.out.println("| " + feature + " | " + measure(feature, 1, 2) + " | " + (countable ? measure(feature, 10, 2) : "")
                    + " | " + measure(feature, 1, 20) + " |");
        }
    }

    private static String measure(String feature, int count, int members) {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Seed seed = Seed.start(world);
            List<Peer> peers = new ArrayList<>();
            while (peers.size() < members) {
                Peer peer = world.nextNat(NatKind.PRC)
                        .peer(options -> options.bootstrap(seed.address()).srp(feature.equals("group")));
                for (int i = 0; i < count; i++) {
                    use(feature, peer, "name " + i, peers);
                }
                peers.add(peer);
                world.run(Duration.ofSeconds(2));
            }
            world.run(WARM_UP);
            long[] bytes = {0};
            SimulatorAccess.simulator(world).add(packet -> {
                bytes[0] += packet.data().length + (packet.stream() ? TCP_HEADER_BYTES : UDP_HEADER_BYTES);
                return Rule.Verdict.PASS;
            });
            world.run(Duration.ofHours(1));
            return String.format(Locale.ROOT, "%.1f", bytes[0] * 24 / 1e6 / members);
        }
    }

    private static void use(String feature, Peer peer, String name, List<Peer> earlier) {
        switch (feature) {
            case "connection" -> {
                peer.awaitReachable(Duration.ofSeconds(30));
                earlier.stream().findFirst().ifPresent(first -> peer.connect(first.peerId(), Duration.ofSeconds(30)));
            }
            case "topic" -> Gossip.on(peer).topic(name);
            case "document" ->
                Documents.on(peer).open(name, "secret").edit(open -> open.map("members").set("" + earlier.size(), name));
            case "group" -> peer.joinGroup(name, "secret").publish("hello");
            default -> Dht.on(peer);
        }
    }
}
