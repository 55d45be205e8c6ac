package dev.starling.testbed.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.observe.Observation.Delivered;
import dev.starling.testbed.observe.Observation.Published;
import org.junit.jupiter.api.Test;

/** Who has which item. */
class DeliveriesTest {
    private static final long MS = 1_000_000;

    private final Deliveries items = new Deliveries();

    DeliveriesTest() {
        for (int peer = 0; peer < 4; peer++) {
            items.joined(peer);
        }
    }

    private Deliveries.Spread only() {
        assertThat(items.latest()).hasSize(1);
        return items.latest().getFirst();
    }

    @Test
    void an_item_is_for_all_who_are_there_but_its_publisher() {
        items.published(new Published(10 * MS, 0, "a", "hello"));
        assertThat(items.missing()).containsOnlyKeys(1, 2, 3);
        items.delivered(new Delivered(30 * MS, 2, "a"));
        items.delivered(new Delivered(40 * MS, 2, "a"));
        assertThat(only().of()).isEqualTo(3);
        assertThat(only().received()).isEqualTo(1);
        assertThat(only().delays().maxMs()).isEqualTo(20);
        assertThat(only().later()).as("a repeated delivery is not a newcomer's").isZero();
        assertThat(items.missing()).containsOnlyKeys(1, 3);
    }

    @Test
    void deliveries_that_are_reported_out_of_order_have_the_same_delays() {
        items.published(new Published(0, 0, "a", "hello"));
        items.delivered(new Delivered(30 * MS, 1, "a"));
        items.delivered(new Delivered(10 * MS, 2, "a"));
        items.delivered(new Delivered(20 * MS, 3, "a"));
        assertThat(only().delays()).isEqualTo(new Deliveries.Delays(20, 30, 30));
    }

    @Test
    void nobody_lacks_for_ever_what_has_been_forgotten() {
        items.published(new Published(0, 0, "first", "hello"));
        for (int item = 0; item < 10_000; item++) {
            items.published(new Published(MS, 0, "x" + item, "hello"));
            for (int peer = 1; peer < 4; peer++) {
                items.delivered(new Delivered(2 * MS, peer, "x" + item));
            }
        }
        items.delivered(new Delivered(3 * MS, 1, "first"));
        assertThat(items.leastCoverage().orElseThrow().item().item()).isEqualTo("first");
        assertThat(items.missing()).isEmpty();
    }

    @Test
    void newcomers_are_counted_apart_and_the_dead_are_not_waited_for() {
        items.published(new Published(0, 0, "a", "hello"));
        items.joined(4);
        items.delivered(new Delivered(9_000 * MS, 4, "a"));
        items.left(3);
        items.delivered(new Delivered(5 * MS, 1, "a"));
        items.delivered(new Delivered(6 * MS, 2, "a"));
        assertThat(only().of()).isEqualTo(2);
        assertThat(only().later()).isEqualTo(1);
        assertThat(only().delays().maxMs()).isEqualTo(6);
        assertThat(items.missing()).isEmpty();
    }

    @Test
    void after_many_items_a_peer_that_has_all_lacks_none() {
        for (int i = 0; i < 300; i++) {
            items.published(new Published(i, 0, "item " + i, ""));
            for (int peer = 1; peer < 4; peer++) {
                items.delivered(new Delivered(i, peer, "item " + i));
            }
        }
        assertThat(items.missing()).isEmpty();
        assertThat(items.latest())
                .hasSize(64)
                .last()
                .extracting(spread -> spread.item().item())
                .isEqualTo("item 299");
    }
}
