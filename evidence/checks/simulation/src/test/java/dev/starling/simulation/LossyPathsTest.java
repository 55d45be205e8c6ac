package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No path fails here, so no stream may end. {@code evidence/checks/simulation/run 1000 LossyPathsTest} runs the whole campaign. */
@Tag("slow")
class LossyPathsTest {
    private static final String ECHO = "/echo/1";
    private static final String TCP = "/ip4/0.0.0.0/tcp/4001";
    private static final int ECHOES = 600;

    private record Conditions(double loss, int lagMs) {}

    private static final List<Conditions> CONDITIONS = List.of(
            new Conditions(0.05, 0),
            new Conditions(0.1, 0),
            new Conditions(0.1, 500),
            new Conditions(0.05, 1000),
            new Conditions(0.01, 2000));

    @Test
    void loss_and_lagging_event_loops_end_no_stream() {
        List<String> failures = new ArrayList<>();
        for (int seed = 1; seed <= Integer.getInteger("starling.seeds", 10); seed++) {
            Conditions conditions = CONDITIONS.get(seed % CONDITIONS.size());
            try (SimulatedWorld world = SimulatedWorld.seeded(seed)
                    .latency(ofMillis(10), ofMillis(40))
                    .loss(conditions.loss())
                    .loopLag(ofMillis(conditions.lagMs()))) {
                echoBetweenHomes(world, /* onlyTcp= */ seed % 2 == 0);
                Baseline.closeBusy(world);
            } catch (PeerException e) {
                failures.add("seed " + seed + " with " + conditions + ": " + e.getMessage());
            }
        }
        assertThat(failures).isEmpty();
    }

    private static void echoBetweenHomes(SimulatedWorld world, boolean onlyTcp) {
        Peer relay = world.peer(options -> options.srp(false)
                .listen(TCP)
                .protocol(new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE))));
        Peer client = home(world, relay, onlyTcp);
        Peer server = home(world, relay, onlyTcp);
        server.handle(ECHO, stream -> stream.input().transferTo(stream.output()));
        assertThat(server.awaitReachable(ofMinutes(5))).isTrue();
        try (Stream stream = client.connect(server.peerId(), ofMinutes(5)).open(ECHO)) {
            stream.timeout(ofMinutes(5));
            for (int i = 0; i < ECHOES; i++) {
                stream.write(new byte[] {(byte) i});
                assertThat(stream.readExactly(1)).containsExactly((byte) i);
                world.sleep(ofMillis(50));
            }
        }
    }

    private static Peer home(SimulatedWorld world, Peer relay, boolean onlyTcp) {
        return world.nextNat(NatKind.PRC).peer(options -> {
            options.srp(false).bootstrap(relay.addresses().getFirst().toString());
            if (onlyTcp) {
                options.listen(TCP);
            }
        });
    }
}
