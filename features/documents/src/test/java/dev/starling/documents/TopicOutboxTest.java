package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.document.Document;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TopicOutboxTest {
    private final Document original = new Document(1);
    private final Document copy = new Document(2);
    private final Deque<Consumer<Boolean>> inFlight = new ArrayDeque<>();
    private final List<String> messages = new ArrayList<>();
    private final List<String> receipts = new ArrayList<>();
    private boolean hasNeighbour = true;
    private boolean hasRoom = true;
    private boolean waits;
    private long edits;
    private final TopicOutbox outbox = new TopicOutbox(
            this::publish, () -> hasNeighbour, () -> waits = true, (first, last) -> receipts.add(first + "-" + last));

    TopicOutboxTest() {
        original.onUpdate((update, origin) -> outbox.add(update, ++edits));
    }

    private boolean publish(byte @Nullable [] update, Consumer<Boolean> left) {
        if (hasRoom) {
            messages.add(update == null ? "announcement" : "update");
            if (update != null) {
                assertThat(update).hasSizeLessThan(TopicOutbox.MESSAGE_BYTES_MAX);
                copy.apply(update);
            }
            inFlight.add(left);
        }
        return hasRoom;
    }

    private void type(String text, int times) {
        for (int i = 0; i < times; i++) {
            original.text("t").insert(original.text("t").length(), text);
        }
    }

    private void sendAll() {
        while (!inFlight.isEmpty()) {
            assertThat(inFlight).hasSize(1);
            inFlight.remove().accept(true);
        }
    }

    private int copied() {
        return copy.text("t").length();
    }

    @Test
    void a_keystroke_leaves_at_once_and_those_behind_it_leave_together() {
        type("a", 1);
        assertThat(copied()).isEqualTo(1);
        type("b", 9);
        assertThat(copied()).isEqualTo(1);

        sendAll();
        type("c", 1);

        assertThat(copied()).isEqualTo(11);
        assertThat(messages).hasSize(3);
        assertThat(receipts).containsExactly("1-1", "2-10");
    }

    @Test
    void a_burst_that_exceeds_the_queue_before_it_is_joined_needs_few_messages_and_no_announcement() {
        type("x", 100_000);
        sendAll();

        assertThat(copied()).isEqualTo(100_000);
        assertThat(messages).containsOnly("update").hasSize(4);
    }

    @Test
    void one_announcement_replaces_all_updates_of_a_writer_that_is_too_far_ahead() {
        type("x".repeat(10_000), 3 * TopicOutbox.WAITING_BYTES_MAX / 10_000);
        sendAll();

        assertThat(messages).containsExactly("update", "announcement");
    }

    @Test
    void a_long_update_is_announced_behind_the_earlier_ones() {
        type("a", 3);
        type("x".repeat(TopicOutbox.MESSAGE_BYTES_MAX), 1);
        sendAll();
        type("b", 1);

        assertThat(messages).containsExactly("update", "update", "announcement", "update");
        assertThat(copied()).isEqualTo(3);
    }

    @Test
    void updates_wait_for_a_neighbour_until_that_wait_has_ended() {
        hasNeighbour = false;
        type("a", 2);
        assertThat(messages).isEmpty();
        assertThat(waits).isTrue();
        hasNeighbour = true;
        outbox.onWaitEnded(/* found= */ true);
        sendAll();
        assertThat(copied()).isEqualTo(2);

        hasNeighbour = false;
        type("b", 2);
        outbox.onWaitEnded(/* found= */ false);
        hasNeighbour = true;
        outbox.tick();
        assertThat(messages).hasSize(1);
    }

    @Test
    void a_message_for_which_the_topic_has_no_room_leaves_at_the_next_tick() {
        hasRoom = false;
        type("a", 3);
        hasRoom = true;
        outbox.tick();
        sendAll();

        assertThat(copied()).isEqualTo(3);
        assertThat(receipts).containsExactly("1-3");
    }

    @Test
    void a_stalled_message_delays_the_next_only_until_the_tick() {
        type("a", 2);
        outbox.tick();
        assertThat(copied()).isEqualTo(2);

        type("b", 1);
        inFlight.remove().accept(false);
        assertThat(copied()).isEqualTo(2);
        sendAll();
        assertThat(copied()).isEqualTo(3);
        assertThat(receipts).containsExactly("2-2", "3-3");
    }

    @Test
    void closing_passes_on_all_that_waits() {
        type("x".repeat(10_000), 20);
        outbox.close();

        assertThat(copied()).isEqualTo(200_000);
    }
}
