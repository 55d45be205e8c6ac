// From docs/tutorials/two-homes.md
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;

public class TwoHomes {
    public static void main(String[] arguments) {
        Duration timeout = Duration.ofSeconds(10);
        try (SimulatedWorld world = SimulatedWorld.seeded(7).strict()) {
            Seed seed = Seed.start(world);

            Peer ann = world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(seed.address()));
            ann.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(1024)));
            System.out.println("reachable: " + ann.awaitReachable(timeout));

            Peer ben = world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(seed.address()));
            try (Stream stream = ben.open(ann.peerId(), timeout, "/echo/1.0.0")) {
                stream.write("hello".getBytes(UTF_8));
                stream.closeWrite();
                System.out.println(new String(stream.readAll(1024), UTF_8));
            }
        }
    }
}
