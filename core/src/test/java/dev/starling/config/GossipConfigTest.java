package dev.starling.config;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class GossipConfigTest {
    @Test
    void opportunistic_grafting_needs_a_period_of_at_least_one_heartbeat() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GossipConfig.Mesh.DEFAULT
                        .heartbeatNs(1)
                        .firstHeartbeatNs(1)
                        .fanoutTtlNs(1)
                        .opportunisticGraftTicks(0))
                .withMessageContaining("opportunisticGraftTicks");
    }
}
