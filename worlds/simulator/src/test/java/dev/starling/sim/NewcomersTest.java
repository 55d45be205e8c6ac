package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In a network that has been up for a while everybody has enough connections; a newcomer finds some all the same. */
class NewcomersTest {
    private static final int PEERS = 60;

    private final List<Peer> seeds = new ArrayList<>();
    private int heard;

    private Peer open(SimulatedWorld world) {
        return world.peer(options ->
                seeds.forEach(seed -> options.bootstrap(seed.srpEndpoint().toString())));
    }

    private static long neighbours(Peer peer) {
        return peer.status().links().stream()
                .filter(link -> !link.indexed() && "direct".equals(link.path()))
                .count();
    }

    /** Before they said that they had few, they had none for half a minute, and one or two after two minutes. */
    @Test
    @Tag("slow")
    void newcomers_have_connections_within_seconds() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1).nat(NatProfile.withSymmetricFraction(0.2))) {
            for (int i = 0; i < 2; i++) {
                seeds.add(world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001")));
            }
            List<PeerGroup> settled = new ArrayList<>();
            for (int i = 0; i < PEERS; i++) {
                settled.add(open(world).joinGroup("town", "coffee"));
                world.run(Duration.ofMillis(50));
            }
            world.run(Duration.ofMinutes(1));
            for (NatKind kind : List.of(NatKind.OPEN, NatKind.PRC, NatKind.SYM)) {
                Peer newcomer = open(world.nextNat(kind));
                PeerGroup cluster = newcomer.joinGroup("town", "coffee");
                cluster.subscribe(message -> heard++);
                world.run(Duration.ofSeconds(5));
                assertThat(neighbours(newcomer)).as("connections of %s", kind).isGreaterThanOrEqualTo(4);
                assertThat(cluster.peers()).as("members that %s knows", kind).isNotEmpty();
                heard = 0;
                settled.getFirst().publish("news for " + kind);
                assertThat(world.runUntil(() -> heard > 0, Duration.ofSeconds(3)))
                        .as("%s heard the news", kind)
                        .isTrue();
                world.leave(newcomer);
            }
        }
    }

    /** Those that have gone are not counted, and nobody is introduced to them in place of who is there. */
    @Test
    void each_of_many_short_lived_publishers_sees_the_subscriber() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1).latency(Duration.ofMillis(1), Duration.ofMillis(2))) {
            for (int i = 0; i < 2; i++) {
                seeds.add(world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001")));
            }
            open(world).joinGroup("town", "coffee").subscribe(message -> heard++);
            world.run(Duration.ofSeconds(10));
            for (int i = 1; i <= 40; i++) {
                Peer publisher = open(world);
                PeerGroup cluster = publisher.joinGroup("town", "coffee");
                cluster.publish("news " + i);
                world.run(Duration.ofMillis(500));
                assertThat(cluster.peers())
                        .as("members that publisher %d sees", i)
                        .hasSize(1);
                world.leave(publisher);
            }
            assertThat(heard).isEqualTo(40);
        }
    }

    /** With their seed as the only connection some had to wait 5 to 11 s, until caches were compared. */
    @Test
    @Tag("slow")
    void members_whom_only_their_seed_reaches_hear_it_from_there() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            seeds.add(world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001")));
            List<PeerGroup> members = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                PeerGroup cluster = open(world.nextNat(i % 3 == 2 ? NatKind.SYM : NatKind.PRC))
                        .joinGroup("town", "coffee");
                cluster.subscribe(message -> heard++);
                members.add(cluster);
            }
            world.run(Duration.ofMinutes(1));
            for (int i = 1; i <= 5; i++) {
                heard = 0;
                members.get(i).publish("news " + i);
                world.run(Duration.ofSeconds(5));
                assertThat(heard).as("the others that have heard it").isEqualTo(39);
            }
        }
    }
}
