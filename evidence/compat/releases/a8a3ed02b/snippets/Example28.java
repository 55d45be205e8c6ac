// From docs/how-to/use-the-library.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.peer.GroupKeys; // Upgrade: ClusterKeys is now GroupKeys, here and in three lines below.
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.PublishOptions;
import dev.starling.seed.Seed;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example28 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(3)) {
            Seed seed = Seed.start(world);
            Peer ann = world.peer(options -> options.bootstrap(seed.address()));
            Peer bob = world.peer(options -> options.bootstrap(seed.address()));
            GroupKeys keys = GroupKeys.derive("club", "secret").strict();
            Duration timeout = Duration.ofSeconds(10);
            List<String> read = new CopyOnWriteArrayList<>();
            bob.joinGroup(keys).subscribeInOrder(timeout, message -> read.add(message.text()));
            Pending<GroupKeys> rotated = world.pending();
            bob.joinGroup(keys).onRotation(ann.identity().publicKey(), rotated::complete);

            PeerGroup club = ann.joinGroup(keys);
            Bytes question = club.publish("Tea?").stored().await(timeout).orElseThrow();
            club.publish(PublishOptions.DEFAULT.after(question), "At five.".getBytes(UTF_8));
            world.sleep(timeout);
            assertThat(read).containsExactly("Tea?", "At five.");
            assertThat(bob.joinGroup(keys).fetch(question).await(timeout)).isPresent();

            GroupKeys next = GroupKeys.derive("club", "another secret").strict();
            club.rotate(next, List.of(bob.identity().publicKey())); // Only Bob receives the new keys.
            assertThat(rotated.await(timeout)).contains(next);
        }
    }
}
