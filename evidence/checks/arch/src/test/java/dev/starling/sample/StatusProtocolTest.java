package dev.starling.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class StatusProtocolTest {
    private static final Duration DELAY = Duration.ofSeconds(10);

    private final SimulatedWorld world = SimulatedWorld.seeded(3);
    private final Peer ann = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
    private final Peer ben = world.peer(options -> {});
    private StatusProtocol atAnn;
    private StatusProtocol atBen;

    @BeforeEach
    void addTheProtocolToConnectedPeers() {
        ben.connect(ann.addresses(), DELAY);
        atAnn = StatusProtocol.on(ann, "busy");
        atBen = StatusProtocol.on(ben, "away");
        world.run(DELAY);
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void peers_exchange_their_status_and_each_change() {
        assertThat(atAnn.statusOf(ben.peerId())).contains("away");
        assertThat(atBen.statusOf(ann.peerId())).contains("busy");

        atAnn.setStatus("free");
        world.run(DELAY);
        assertThat(atBen.statusOf(ann.peerId())).contains("free");
    }

    @Test
    void an_oversized_status_is_rejected() {
        atAnn.setStatus("x".repeat(StatusProtocol.STATUS_BYTES_MAX + 1));
        world.run(DELAY);
        assertThat(atBen.statusOf(ann.peerId())).contains("busy");
    }

    @Test
    void the_status_of_a_disconnected_peer_is_removed() {
        ben.close();
        world.run(DELAY);
        assertThat(atAnn.statusOf(ben.peerId())).isEmpty();
    }

    @Test
    void the_protocol_cannot_be_added_twice() {
        assertThatThrownBy(() -> StatusProtocol.on(ann, "busy"))
                .isInstanceOf(PeerException.class)
                .hasMessageContaining(StatusProtocol.ID + " is already handled");
    }
}
