// From docs/how-to/use-the-library.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.webrtc.WebRtc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example29 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(1).strict()) {
            Seed seed = Seed.start(world);
            Peer ann = world.nextNat(NatKind.SYM).peer(options -> options.bootstrap(seed.address()));
            assertThat(ann.awaitReachable(Duration.ofSeconds(10))).isTrue();
            assertThat(WebRtc.open(ann, seed::configureWebRtc).offer().localDescription()).contains("typ relay");

            world.restart(world.crash(seed.peer())); // All services return at the same addresses.
        }
    }
}
