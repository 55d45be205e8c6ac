import dev.starling.inspector.Inspector;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Serves the inspector's page of a short simulation until stdin ends. */
public final class InspectedPeers {
    private InspectedPeers() {}

    public static void main(String[] arguments) throws IOException {
        try (SimulatedWorld world = SimulatedWorld.seeded(1);
                Inspector inspector = Inspector.of(world)) {
            Peer alice = world.peer(options -> {});
            Peer bob = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            inspector.add("alice", alice);
            inspector.add("bob", bob);
            bob.handle("/greet/1.0.0", stream -> inspector.log("bob", stream.readAll(100).length + " bytes"));
            try (Stream stream = alice.open(bob.addresses().getFirst(), "/greet/1.0.0")) {
                stream.write(new byte[5]);
            }
            world.run(Duration.ofSeconds(1));
            inspector.fault("an outage", List.of("bob"), Duration.ZERO, Duration.ofSeconds(1));
            inspector.failure("a failure");
            System.out.println("{\"event\":\"page\",\"url\":\"" + inspector.serve() + "\"}");
            System.in.readAllBytes();
        }
    }
}
