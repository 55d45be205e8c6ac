package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.peer.Message;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import org.junit.jupiter.api.Test;

/** The timestamps in SRP's introductions and queries are valid for seconds, and clocks can differ by much more. */
class SkewedClocksTest {
    @Test
    void members_whose_clocks_differ_by_minutes_meet_and_respond_to_each_other() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Seed seed = Seed.start(world);
            PeerGroup ann = join(world, seed, 20);
            Bytes id = ann.publish("hello").stored().await(ofSeconds(10)).orElseThrow();
            world.run(ofSeconds(10));
            PeerGroup ben = join(world, seed, 10);
            world.run(ofMinutes(2));
            assertThat(ann.publish("again").members()).isOne();
            assertThat(ben.fetch(id).await(ofSeconds(10)).map(Message::text)).contains("hello");
            Baseline.close(world);
        }
    }

    /** Without repair, only a query can fetch an earlier message. */
    private static PeerGroup join(SimulatedWorld world, Seed seed, int minutesAhead) {
        Peer peer = world.nextNat(NatKind.PRC)
                .peer(options -> options.bootstrap(seed.address())
                        .srp(config -> config.repair(config.repair().none())));
        world.host(peer).shiftClock(ofMinutes(minutesAhead));
        return peer.joinGroup("club", "secret");
    }
}
