package dev.starling.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class WithheldMessageTest {
    /** Returns the packet of a message whose author's clock is a day behind the real one. */
    private static SrpPacket packetOfSlowAuthor() {
        MemoryStore disk = new MemoryStore();
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Duration shift =
                    Duration.between(world.clock().instant(), Instant.now()).minusDays(1);
            Peer seed = world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9000"));
            Peer author = world.peer(
                    options -> options.store(disk).bootstrap(seed.srpEndpoint().toString()));
            world.host(seed).shiftClock(shift);
            world.host(author).shiftClock(shift);
            author.joinGroup("birds", "nest").publish("late").awaitHolders(1, Duration.ofSeconds(10));
        }
        return disk.load().packets().getFirst().with().ttlMs(3_600_000).build();
    }

    @Test
    void subscribe_prints_the_other_messages_and_exits_with_1_if_one_is_withheld_as_expired() throws Exception {
        MemoryStore cache = new MemoryStore();
        cache.put(packetOfSlowAuthor());
        try (World world = RealWorld.open()) {
            String seed = world.peer(options -> options.srpBootstrapNode(true).store(cache))
                    .srpEndpoint()
                    .toString();
            Cli.Running subscriber = new Cli()
                    .variable("STARLING_SECRET", "nest")
                    .start("subscribe", "--cluster", "birds", "--bootstrap", seed, "--count", "1");
            subscriber.until("as expired");
            world.peer(options -> options.bootstrap(seed))
                    .joinGroup("birds", "nest")
                    .publish("on time");

            Cli.Result result = subscriber.end();
            assertThat(result.out()).contains("on time").doesNotContain("late");
            assertThat(result.err()).contains("1 messages were not printed", "check the clocks");
            assertThat(result.exitCode()).isOne();
        }
    }
}
