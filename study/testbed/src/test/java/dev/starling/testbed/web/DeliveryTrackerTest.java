package dev.starling.testbed.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.observe.Observation.Delivered;
import dev.starling.testbed.observe.Observation.Published;
import org.junit.jupiter.api.Test;

/** Who has which item. */
class DeliveryTrackerTest {
    private static final long MS = 1_000_000;

    private final DeliveryTracker items = new DeliveryTracker();

    DeliveryTrackerTest() {
        for (int peer = 0; peer < 4; peer++) {
            items.joined(peer);
        }
    }

    private DeliveryTracker.Item only() {
        assertThat(items.latest()).hasSize(1);
        return items.latest().getFirst();
    }

    @Test
    void an_item_is_for_all_who_are_there_but_its_publisher() {
        items.published(new Published(10 * MS, 0, "a", "hello"));
        assertThat(items.missing()).containsOnlyKeys(1, 2, 3);
        items.delivered(new Delivered(30 * MS, 2, "a"));
        items.delivered(new Delivered(40 * MS, 2, "a"));
        assertThat(only().of).isEqualTo(3);
        assertThat(only().delays.size()).isEqualTo(1);
        assertThat(only().delays.quantileMs(1)).isEqualTo(20);
        assertThat(items.missing()).containsOnlyKeys(1, 3);
    }

    @Test
    void what_was_delivered_before_the_publisher_wrote_it_down_counts() {
        items.delivered(new Delivered(12 * MS, 1, "a"));
        items.published(new Published(10 * MS, 0, "a", "hello"));
        assertThat(only().delays.size()).isEqualTo(1);
        assertThat(items.missing()).containsOnlyKeys(2, 3);
    }

    @Test
    void nobody_lacks_for_ever_what_has_been_forgotten() {
        items.published(new Published(0, 0, "first", "hello"));
        for (int item = 0; item < 2048; item++) {
            items.published(new Published(MS, 0, "x" + item, "hello"));
            for (int peer = 1; peer < 4; peer++) {
                items.delivered(new Delivered(2 * MS, peer, "x" + item));
            }
        }
        items.delivered(new Delivered(3 * MS, 1, "first"));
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
        assertThat(only().of).isEqualTo(2);
        assertThat(only().later).isEqualTo(1);
        assertThat(only().delays.quantileMs(1)).isEqualTo(6);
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
                .extracting(item -> item.id)
                .isEqualTo("item 299");
    }
}
