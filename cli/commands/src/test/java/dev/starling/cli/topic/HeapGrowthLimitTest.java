package dev.starling.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeapGrowthLimitTest {
    @Test
    void a_growing_heap_is_collected_at_geometric_intervals() {
        AtomicLong heapMib = new AtomicLong(16);
        List<Long> collectedAtMib = new ArrayList<>();
        HeapGrowthLimit limit = new HeapGrowthLimit(() -> heapMib.get() << 20, () -> collectedAtMib.add(heapMib.get()));

        while (heapMib.incrementAndGet() < 200) {
            limit.check();
        }

        assertThat(collectedAtMib).containsExactly(41L, 66L, 91L, 116L, 146L, 183L);
    }
}
