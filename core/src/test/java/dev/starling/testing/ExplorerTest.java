package dev.starling.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testing.Explorer.Step;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExplorerTest {
    /** Messages that arrive in any order. The first letter of each names its receiver. */
    private static Explorer.Model inFlight(String... messages) {
        List<String> left = new ArrayList<>(List.of(messages));
        return new Explorer.Model() {
            @Override
            public List<Step> steps() {
                return left.stream()
                        .map(name -> new Step(name.substring(0, 1), name, () -> left.remove(name)))
                        .toList();
            }

            @Override
            public void finishAndCheck() {}
        };
    }

    @Test
    void one_receiver_sees_every_order_of_every_subset() {
        assertThat(Explorer.explore(3, () -> inFlight("a1", "a2", "a3"))).isEqualTo(new Explorer.Result(16, 16, true));
    }

    @Test
    void steps_of_different_receivers_commute() {
        assertThat(Explorer.explore(3, () -> inFlight("a1", "b1", "c1"))).isEqualTo(new Explorer.Result(8, 16, true));
    }

    @Test
    void the_result_shows_that_the_bound_cut_schedules_short() {
        assertThat(Explorer.explore(1, () -> inFlight("a1", "a2"))).isEqualTo(new Explorer.Result(3, 3, false));
    }
}
