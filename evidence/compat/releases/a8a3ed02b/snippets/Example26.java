// From docs/how-to/use-the-library.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example26 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(5)) {
            Peer first = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            Pending<String> received = world.pending();
            Gossip.on(first).topic("news").subscribe(message -> received.complete(message.text()));

            Peer second = world.peer(options -> options.bootstrap(first.addresses().getFirst().toString()));
            Topic news = Gossip.on(second).topic("news");
            assertThat(news.awaitPeers(1, Duration.ofSeconds(10))).isTrue();
            news.publish("hello flock");
            assertThat(received.await(Duration.ofSeconds(10))).contains("hello flock");
        }
    }
}
