package dev.starling.internal.core.collections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShrinkingMapTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void it_is_a_linked_map_while_it_grows_and_shrinks(boolean byUse) {
        SplittableRandom random = new SplittableRandom(1);
        ShrinkingMap<Long, Integer> map = new ShrinkingMap<>(byUse);
        Map<Long, Integer> model = new LinkedHashMap<>(4, 0.75f, byUse);
        for (int step = 0; step < 30_000; step++) {
            // Sixteen keys share each hash.
            long key = (random.nextLong(16) << 32) | random.nextLong(16);
            boolean growing = step / 5_000 % 2 == 0;
            if (random.nextInt(3) == 0) {
                assertThat(map.get(key)).isEqualTo(model.get(key));
            } else if (random.nextInt(100) < (growing ? 90 : 1)) {
                map.put(key, step);
                model.put(key, step);
            } else {
                assertThat(map.remove(key)).isEqualTo(model.remove(key));
                map.shrink();
            }
            assertThat(map.containsKey(key + 1)).isEqualTo(model.containsKey(key + 1));
            assertThat(List.copyOf(map.values())).isEqualTo(List.copyOf(model.values()));
        }
    }
}
