package dev.starling.conformance;

import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.function.Function;

/** Hosts in a strict simulation. By default, its paths are about as short as those between network namespaces. */
final class SimulatedNetwork implements Network {
    private final SimulatedWorld world;
    private int hosts;

    SimulatedNetwork(long seed) {
        this(seed, Duration.ofMillis(1));
    }

    SimulatedNetwork(long seed, Duration latency) {
        world = SimulatedWorld.seeded(seed).fixedHandshakeKeys().latency(latency, latency.plusMillis(2));
    }

    @Override
    public Host add(NatKind nat) {
        SimulatedHost host = world.nextNat(nat).newHost("h" + hosts++);
        return new Host() {
            @Override
            public <T> T call(Function<World, T> program) {
                Pending<T> result = world.pending();
                host.spawn("case", () -> {
                    try {
                        result.complete(program.apply(world));
                    } catch (PeerException e) {
                        result.fail(e);
                    }
                });
                return result.await(Duration.ofMinutes(10)).orElseThrow();
            }

            @Override
            public void disconnect(Duration duration) {
                host.disconnect(duration);
            }

            @Override
            public void changePublicAddress() {
                host.changePublicAddress();
            }
        };
    }

    @Override
    public void close() {
        world.close();
    }
}
