package dev.starling.gossipsub;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class GossipConfigTest {
    @Test
    void opportunistic_grafting_needs_a_period_of_at_least_one_heartbeat() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new GossipConfig.Mesh(6, 4, 12, 4, 2, 1, 1, 1, 0, 2))
                .withMessageContaining("improveTicks");
    }
}
