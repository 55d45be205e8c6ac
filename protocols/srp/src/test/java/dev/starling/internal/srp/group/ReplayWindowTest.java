package dev.starling.internal.srp.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import org.junit.jupiter.api.Test;

class ReplayWindowTest {
    private final ReplayWindow window = new ReplayWindow(ReplayWindow.MESSAGES_DEFAULT);

    private static StrictGroupCipher.SignedContent letter(String author, long writtenMs, int lifeMs) {
        return new StrictGroupCipher.SignedContent(
                Bytes.utf8(author),
                Bytes.utf8(writtenMs + "/" + lifeMs),
                new StrictGroupCipher.Content(
                        StrictGroupCipher.Kind.PUBLICATION,
                        writtenMs + lifeMs,
                        lifeMs,
                        Bytes.EMPTY,
                        Bytes.EMPTY,
                        Bytes.EMPTY));
    }

    @Test
    void letters_pass_once_and_in_any_order() {
        assertThat(window.admit(letter("ann", 20, 1000), 0)).isTrue();
        assertThat(window.admit(letter("ann", 10, 1000), 0)).isTrue();
        assertThat(window.admit(letter("bob", 20, 1000), 0)).isTrue();
        assertThat(window.admit(letter("ann", 20, 1000), 0)).isFalse();
    }

    @Test
    void a_flood_of_anothers_letters_opens_nothing_to_a_replay_and_closes_nothing_that_is_new() {
        window.admit(letter("ann", 20, 1_000_000), 0);
        for (int i = 0; i < 20_000; i++) {
            window.admit(letter("eve", i, 1000), 0);
        }
        assertThat(window.admit(letter("ann", 20, 1_000_000), 0)).isFalse();
        assertThat(window.admit(letter("ann", 21, 1_000_000), 0)).isTrue();
        assertThat(window.admit(letter("ann", 22, 1000), 0)).isTrue();
    }

    @Test
    void a_message_from_a_clock_that_was_ahead_does_not_block_later_messages_of_its_author() {
        window.admit(letter("ann", 86_400_000, 1000), 0);
        for (int i = 0; i < 20_000; i++) {
            assertThat(window.admit(letter("ann", i, 1000), i)).isTrue();
        }
        assertThat(window.admit(letter("ann", 86_400_000, 1000), 20_000)).isFalse();
    }
}
