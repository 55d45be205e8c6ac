package dev.starling.internal.core.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BoundedMapTest {
    @Test
    void a_read_protects_an_entry_only_in_an_lru_map() {
        assertThat(afterReadingTheOldest(BoundedMap.lru(2))).containsOnlyKeys("a", "c");
        assertThat(afterReadingTheOldest(BoundedMap.fifo(2))).containsOnlyKeys("b", "c");
    }

    @Test
    void put_last_renews_an_entry_and_respects_the_capacity() {
        BoundedMap<String, Integer> map = BoundedMap.fifo(2);
        List.of("a", "b", "a", "c").forEach(key -> map.putLast(key, 0));
        assertThat(map.keySet()).containsExactly("a", "c");
    }

    private static Map<String, Integer> afterReadingTheOldest(Map<String, Integer> map) {
        map.put("a", 1);
        map.put("b", 2);
        map.put("c", map.get("a"));
        return map;
    }
}
