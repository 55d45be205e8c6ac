package dev.starling.internal.libp2p.gossipsub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.starling.config.PeerScoring;
import dev.starling.config.TopicScoring;
import dev.starling.core.IpAddress;
import dev.starling.identity.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The seven parts of a score. */
class PeerScoreTest {
    private static final long SECOND = 1_000_000_000L;

    private final Random random = new Random(1);
    private final TopicState topic = new TopicState("news");
    private final PeerScores all = new PeerScores(PeerScoring.DEFAULT, 100);
    private final PeerScore peer = enter("203.0.113.1");

    private PeerScore enter(String ip) {
        return all.onConnected(Identity.generate(random).peerId(), Optional.of(IpAddress.parse(ip)), 0);
    }

    private void fade(int seconds) {
        for (int i = 1; i <= seconds; i++) {
            peer.decay(i * SECOND);
        }
    }

    @Test
    void time_in_the_mesh_and_first_messages_count_for_a_peer() {
        peer.grafted(topic, 0);
        fade(100);
        assertThat(peer.score()).isCloseTo(100 * 0.001, within(1e-9));

        peer.onFirstDelivery(topic);
        assertThat(peer.score()).isCloseTo(0.1 + 0.5, within(1e-9));
    }

    @Test
    void whoever_is_in_the_mesh_and_passes_on_too_little_loses_and_does_not_get_rid_of_it_by_leaving() {
        topic.rules = TopicRules.DEFAULT.scoring(TopicScoring.DEFAULT.meshDeliveries(TopicScoring.Deliveries.NONE
                .weight(-1)
                .counter(4, 10)
                .activationNs(5 * SECOND)
                .failureWeight(-1)
                .failureDecay(0.9)));
        peer.grafted(topic, 0);
        fade(4);
        assertThat(peer.score()).isPositive();
        fade(6);
        assertThat(peer.score()).isCloseTo(-16, within(0.1));

        peer.pruned(topic);
        assertThat(peer.score()).isCloseTo(-16, within(0.1));
        fade(1);
        assertThat(peer.score()).isCloseTo(-16 * 0.9, within(0.1));
    }

    @Test
    void invalid_messages_count_by_their_square_and_fade_slowly() {
        peer.onInvalidMessage(topic);
        assertThat(peer.score()).isEqualTo(-10);
        peer.onInvalidMessage(topic);
        assertThat(peer.score()).isEqualTo(-40);
        fade(60);
        assertThat(peer.score()).isBetween(-20.0, -5.0);
    }

    @Test
    void misdeeds_are_forgiven_within_seconds_and_the_application_has_its_say() {
        peer.penalize(2);
        assertThat(peer.score()).isEqualTo(-40);
        fade(3);
        assertThat(peer.score()).isZero();
        peer.setApplicationScore(3);
        assertThat(peer.score()).isEqualTo(3);
    }

    @Test
    void more_than_ten_peers_of_one_address_lose_together_and_homes_are_spared() {
        List<PeerScore> others = new ArrayList<>();
        for (int i = 0; i < 11; i++) {
            others.add(enter("203.0.113.1"));
        }
        assertThat(peer.score()).isEqualTo(-5 * 4);
        all.onDisconnected(others.get(0), Optional.of(IpAddress.parse("203.0.113.1")), 0);
        assertThat(peer.score()).isEqualTo(-5);

        List<PeerScore> home = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            home.add(enter("192.168.1.7"));
        }
        assertThat(home).allSatisfy(one -> assertThat(one.score()).isZero());
    }
}
