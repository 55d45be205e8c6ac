package dev.starling.internal.quic.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SentPacketsTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 32, 33})
    void an_empty_ring_counts_against_the_memory_budget_only_if_it_will_be_trimmed(int burst) {
        SentPackets packets = new SentPackets();
        for (int i = 0; i < burst; i++) {
            packets.draft();
            packets.keepDraft();
        }
        while (packets.size() > 0) {
            packets.removeFirst();
        }
        assertThat(packets.memoryBytes() > 0).isEqualTo(packets.isOversizedSince(Long.MAX_VALUE));
    }
}
