package dev.starling.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A game sends 60 unicast messages per second to another member of its group, which echoes them. */
class UnicastLatencyTest {
    private static final int MESSAGES = 600;

    private final List<Long> roundTripsMs = new ArrayList<>();
    private final List<Pending<Boolean>> results = new ArrayList<>();

    private Peer play(SimulatedWorld world) {
        Peer seed = world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001"));
        String address = seed.srpEndpoint().toString();
        Peer host = world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(address));
        Peer guest = world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(address));
        PeerGroup echo = host.joinGroup("game", "secret");
        echo.onUnicast(message ->
                echo.sendUnicast(message.from(), "pong", message.payload().toArray()));
        PeerGroup game = guest.joinGroup("game", "secret");
        game.onUnicast(message -> roundTripsMs.add(world.elapsed().toMillis()
                - ByteBuffer.wrap(message.payload().toArray()).getLong()));
        world.run(ofSeconds(5));
        for (int i = 0; i < MESSAGES; i++) {
            byte[] message =
                    ByteBuffer.allocate(64).putLong(world.elapsed().toMillis()).array();
            results.add(game.sendUnicast(host.srpId(), "ping", message));
            world.run(ofSeconds(1).dividedBy(60));
        }
        world.run(ofSeconds(10));
        roundTripsMs.sort(null);
        return guest;
    }

    private static SimulatedWorld world() {
        return SimulatedWorld.seeded(1).latency(ofMillis(30), ofMillis(30));
    }

    @Test
    @Tag("large")
    void jitter_is_not_taken_for_congestion() {
        try (SimulatedWorld world = world().jitter(ofMillis(100))) {
            play(world);
        }
        assertThat(roundTripsMs).hasSize(MESSAGES);
        assertThat(roundTripsMs.get(MESSAGES / 2))
                .as("the path's own median is 160 ms")
                .isLessThan(170);
        assertThat(roundTripsMs.get(MESSAGES * 99 / 100))
                .as("the path's own maximum is 260 ms")
                .isLessThan(300);
    }

    @Test
    void on_a_path_that_is_too_slow_old_messages_are_dropped_and_counted() {
        try (SimulatedWorld world = world().bandwidth(100_000, 4000)) {
            Peer guest = play(world);
            long failed = results.stream()
                    .filter(result -> !result.await(Duration.ZERO).orElseThrow())
                    .count();
            assertThat(failed).isGreaterThan(MESSAGES / 4);
            assertThat(guest.status().counters()).containsEntry("srp.rejected.stale", failed);
            assertThat(roundTripsMs).hasSizeGreaterThan(MESSAGES / 5);
            assertThat(roundTripsMs.getLast())
                    .as("two send queues and two link queues")
                    .isLessThan(1750);
        }
    }
}
