package dev.starling.overlay.snapshot;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SnapshotConfigTest {
    @Test
    void a_negative_reordering_limit_is_refused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new SnapshotConfig(1, 1, 1, 1, 1, -1, Duration.ofSeconds(1)))
                .withMessageContaining("reorderedMax");
    }
}
