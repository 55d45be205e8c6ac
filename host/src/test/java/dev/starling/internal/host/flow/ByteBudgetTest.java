package dev.starling.internal.host.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ByteBudgetTest {
    private static final int MIB = 1 << 20;
    private final ByteBudget budget = new ByteBudget(8 * MIB);

    @Test
    void a_lease_is_refused_above_the_limit_and_after_it_was_closed() {
        ByteBudget.Lease first = budget.lease();
        ByteBudget.Lease second = budget.lease();
        assertThat(first.resize(8 * MIB)).isTrue();
        assertThat(second.resize(1)).isFalse();
        first.close();
        assertThat(first.resize(1)).isFalse();
        assertThat(second.resize(8 * MIB)).isTrue();
    }

    @Test
    void a_share_shrinks_for_later_holders_but_covers_what_is_still_held() {
        ByteBudget.Lease first = budget.lease();
        assertThat(first.share(16 * MIB, 0)).isEqualTo(4 * MIB);
        assertThat(budget.lease().share(16 * MIB, 0)).isEqualTo(2 * MIB);
        assertThat(first.share(16 * MIB, 4 * MIB)).isEqualTo(3 * MIB);
        assertThat(budget.usedBytes()).isEqualTo(6 * MIB);
    }

    @Test
    void the_backlog_that_has_been_stalled_longest_is_evicted() {
        List<String> evicted = new ArrayList<>();
        ByteBudget.Backlog slow = budget.backlog(() -> evicted.add("slow"));
        ByteBudget.Backlog stalled = budget.backlog(() -> evicted.add("stalled"));
        slow.update(5 * MIB);
        stalled.update(2 * MIB);
        slow.update(4 * MIB);
        budget.backlog(() -> evicted.add("new")).update(3 * MIB);
        stalled.update(3 * MIB);

        assertThat(evicted).containsExactly("stalled");
        assertThat(budget.usedBytes()).isEqualTo(7 * MIB);
    }

    @Test
    void a_group_lists_and_forgets_only_its_own_backlogs() {
        ByteBudget.Group<String> group = budget.group();
        ByteBudget.Backlog slow = group.backlog("slow", () -> {});
        slow.update(MIB);
        group.backlog("stalled", () -> {}).update(MIB);
        group.backlog("empty", () -> {}).update(0);
        budget.<String>group().backlog("other", () -> {}).update(MIB);
        assertThat(group.holders()).containsExactly("slow", "stalled");
        slow.progressed();
        assertThat(group.holders()).containsExactly("stalled", "slow");
        group.forget();
        assertThat(group.holders()).isEmpty();
        assertThat(budget.usedBytes()).isEqualTo(MIB);
    }
}
