package dev.starling.internal.spaces.files;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.files.Inventory.Pinned;
import dev.starling.internal.spaces.files.Supply.Answer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which files a device erases, and which it offers to a keeper. */
class KeepingTest {
    private static final Pin PHOTO = new Pin(Bytes.utf8("photo"), 1);
    private static final Pin VIDEO = new Pin(Bytes.utf8("video"), 5000);

    private final Inventory inventory = new Inventory();
    private final Supply supply = new Supply(10);

    private static Copy own(Pin pin) {
        return new Copy(pin, /* own= */ true, /* complete= */ true);
    }

    @Test
    void a_file_is_erased_once_the_loss_of_its_pin_is_durable_unless_the_pin_returns() {
        inventory.put(own(PHOTO));
        inventory.put(own(VIDEO));
        assertThat(inventory.erasable(version -> true)).isEmpty();

        inventory.onUnpinned(PHOTO, 7);
        inventory.onUnpinned(VIDEO, 7);
        inventory.onPinned(VIDEO, 1);

        assertThat(inventory.erasable(version -> version <= 6)).isEmpty();
        assertThat(inventory.erasable(version -> version <= 7)).containsExactly(PHOTO);
        inventory.remove(PHOTO);
        assertThat(inventory.erasable(version -> true)).isEmpty();
        assertThat(inventory.bytes()).isEqualTo(8192);
    }

    @Test
    void a_leftover_is_erased_after_thirty_days_or_when_no_device_can_have_its_pin() {
        inventory.addLeftover(PHOTO, 100);
        inventory.addLeftover(VIDEO, 101);

        inventory.releaseLeftovers(/* heardFromAll= */ false, 130, 1);
        assertThat(inventory.erasable(version -> true)).containsExactly(PHOTO);
        inventory.releaseLeftovers(/* heardFromAll= */ true, 130, 1);
        assertThat(inventory.erasable(version -> true)).containsExactly(PHOTO, VIDEO);
    }

    @Test
    void a_keeper_is_asked_and_offered_a_file_only_after_it_has_confirmed_the_commits() {
        assertThat(supply.takeListing(9, 0)).isFalse();
        assertThat(supply.takeListing(10, 0)).isTrue();
        supply.add(new Pinned(own(PHOTO), 12), 12);
        assertThat(supply.heldMark()).isZero();
        supply.onListed(List.of());

        assertThat(supply.takeOffers(11, 0)).isEmpty();
        assertThat(supply.takeOffers(12, 0)).containsExactly(PHOTO);
    }

    @Test
    void receipts_count_up_to_the_first_own_file_that_the_keeper_lacks() {
        Pin foreign = new Pin(Bytes.utf8("foreign"), 1);
        supply.onListed(List.of(
                new Pinned(own(VIDEO), 8),
                new Pinned(own(PHOTO), 5),
                new Pinned(new Copy(foreign, /* own= */ false, /* complete= */ true), 1)));
        assertThat(supply.takeOffers(10, 0)).containsExactly(VIDEO, PHOTO, foreign);
        assertThat(supply.heldMark()).isEqualTo(4);

        supply.onAnswer(PHOTO, Answer.HELD, 0);
        supply.onAnswer(VIDEO, Answer.NO_ROOM, 0);
        assertThat(supply.heldMark()).isEqualTo(7);
        assertThat(supply.deadlineNs()).isEqualTo(Env.NEVER);

        supply.remove(VIDEO);
        assertThat(supply.heldMark()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void a_failed_offer_is_repeated_after_a_pause() {
        supply.onListed(List.of(new Pinned(own(PHOTO), 5)));
        supply.takeOffers(10, 0);

        supply.onAnswer(PHOTO, Answer.FAILED, 0);

        assertThat(supply.takeOffers(10, 0)).isEmpty();
        assertThat(supply.takeOffers(10, SECOND)).containsExactly(PHOTO);
    }
}
