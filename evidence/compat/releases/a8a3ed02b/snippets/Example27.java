// From docs/how-to/use-the-library.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.Publication;
import dev.starling.seed.Seed;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example27 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(42).loss(0.02)) {
            Seed seedOne = Seed.start(world);
            Seed seedTwo = Seed.start(world);
            List<PeerGroup> members = new ArrayList<>();
            for (int i = 0; i < 7; i++) {
                Peer peer = world.peer(options -> options.bootstrap(seedOne.address())
                        .bootstrap(seedTwo.address()));
                members.add(peer.joinGroup("birds", "nest"));
            }
            Pending<String> received = world.pending();
            members.getLast().subscribe(message -> received.complete(message.text()));
            world.sleep(Duration.ofSeconds(5));

            Publication hello = members.getFirst().publish("hello flock");
            assertThat(received.await(Duration.ofSeconds(10))).contains("hello flock");
            assertThat(hello.awaitHolders(3, Duration.ofSeconds(10))).isTrue(); // Three peers have a copy.
        }
    }
}
