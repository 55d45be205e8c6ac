import dev.starling.config.RelayLimits;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.peer.Peer;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A typical application test: five peers behind NATs edit one document for ten virtual minutes, with a partition. Each input line
 * lists seeds, which run in parallel, and is answered with their trace hashes. It uses only the API of release 2d57926a.
 */
final class Workload {
    private static final int PEERS = 5;
    private static final int EDITS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    void main() {
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            IO.println(String.join(" ", Stream.of(line.split(" ")).parallel().map(seed -> run(Long.parseLong(seed))).toList()));
        }
    }

    private static String run(long seed) {
        try (SimulatedWorld world = SimulatedWorld.seeded(seed).loss(0.01)) {
            Peer relay = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/9001").protocol(new RelayService(RelayLimits.DEFAULT)));
            List<Peer> peers = connectPeers(world, relay.addresses().getFirst().toString());
            List<OpenDocument> lists = peers.stream().map(peer -> Documents.on(peer).open("list", "secret")).toList();
            for (int step = 0; step < EDITS; step++) {
                if (step == 30) {
                    world.partition(List.of(peers.subList(0, 2)));
                } else if (step == 33) {
                    world.heal();
                }
                String key = "k" + step;
                lists.get(step % PEERS).edit(document -> document.map("items").set(key, 1));
                world.run(Duration.ofSeconds(6));
            }
            if (!world.runUntil(() -> lists.stream().allMatch(Workload::isComplete), Duration.ofMinutes(10))) {
                throw new IllegalStateException("the documents of seed " + seed + " did not converge");
            }
            return world.traceHash();
        }
    }

    private static List<Peer> connectPeers(SimulatedWorld world, String relay) {
        List<Peer> peers = new ArrayList<>();
        for (int i = 0; i < PEERS; i++) {
            peers.add(world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(relay)));
        }
        peers.forEach(peer -> peer.awaitReachable(TIMEOUT));
        for (int i = 0; i < PEERS; i++) {
            for (int j = 0; j < i; j++) {
                peers.get(i).connect(peers.get(j).peerId(), TIMEOUT);
            }
        }
        return peers;
    }

    private static boolean isComplete(OpenDocument list) {
        return list.withLock(document -> document.map("items").toMap().size()) == EDITS;
    }
}
