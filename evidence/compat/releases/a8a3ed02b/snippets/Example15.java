// From docs/how-to/inspector.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.inspector.Inspector;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example15 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(1); Inspector inspector = Inspector.of(world)) {
            Peer alice = world.peer(options -> {});
            Peer bob = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            inspector.add("alice", alice);
            inspector.add("bob", bob);
            bob.handle("/greet/1.0.0", stream -> inspector.log("bob", "got " + new String(stream.readAll(100), UTF_8)));

            try (Stream stream = alice.open(bob.addresses().getFirst(), "/greet/1.0.0")) {
                stream.write("hello".getBytes(UTF_8));
            }
            world.run(Duration.ofSeconds(1));
            inspector.write(path.resolve("run.html"));
        }
    }
}
