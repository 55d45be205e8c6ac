package dev.starling.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A protocol of somebody else's joins hosts that know nothing of it. */
final class MoodsTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final SimulatedWorld world = SimulatedWorld.seeded(3);
    private final Peer center = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));

    @AfterEach
    void close() {
        world.close();
    }

    private Peer connected() {
        Peer peer = world.peer(options -> options.srp(false));
        peer.connect(center.addresses(), SOON);
        return peer;
    }

    private boolean soon(java.util.function.BooleanSupplier holds) {
        return world.runUntil(holds, SOON);
    }

    @Test
    void it_is_composed_on_peers_that_are_open_and_connected() {
        List<Peer> others = List.of(connected(), connected(), connected());
        Moods atCenter = Moods.on(center, "calm");
        List<Moods> moods = new ArrayList<>();
        others.forEach(peer -> moods.add(Moods.on(peer, "curious")));
        assertThat(soon(() -> others.stream()
                        .allMatch(peer -> atCenter.of(peer.peerId()).isPresent())))
                .isTrue();
        assertThat(soon(() -> moods.stream()
                        .allMatch(mood -> mood.of(center.peerId()).equals(java.util.Optional.of("calm")))))
                .isTrue();
        atCenter.say("glad");
        assertThat(soon(() -> moods.stream()
                        .allMatch(mood -> mood.of(center.peerId()).equals(java.util.Optional.of("glad")))))
                .isTrue();
        others.getFirst().close();
        assertThat(soon(() -> atCenter.of(others.getFirst().peerId()).isEmpty()))
                .as("who has gone is forgotten")
                .isTrue();
    }

    @Test
    void what_is_served_already_is_refused_whole() {
        Moods.on(center, "calm");
        assertThatThrownBy(() -> Moods.on(center, "calm"))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining("/moods/1.0.0 is already handled");
    }
}
