package dev.starling.internal.srp.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** An author whose clock is set back is not blocked by the floor that its earlier messages have raised. */
class ClockEraTest {
    private static final int LIFETIME_MS = 60_000;
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long AHEAD_MS = 240_000;

    private final RandomGenerator random = new SplittableRandom(1);
    private final ReplayWindow window = new ReplayWindow(ReplayWindow.MESSAGES_DEFAULT);
    private int nonces;

    private StrictGroupCipher.SignedContent write(ClockEra era, long atMs) {
        int lifetimeMs = LIFETIME_MS + era.at(atMs, random);
        return new StrictGroupCipher.SignedContent(
                Bytes.utf8("author"),
                Bytes.utf8("nonce " + nonces++),
                new StrictGroupCipher.Content(
                        StrictGroupCipher.Kind.PUBLICATION,
                        atMs + lifetimeMs,
                        lifetimeMs,
                        Bytes.EMPTY,
                        Bytes.EMPTY,
                        Bytes.EMPTY));
    }

    @Test
    void messages_after_a_correction_are_admitted_and_replays_are_not() {
        ClockEra era = new ClockEra();
        StrictGroupCipher.SignedContent first = write(era, NOW_MS + AHEAD_MS);
        assertThat(window.admit(first, NOW_MS)).isTrue();
        for (int i = 1; i <= 20_000; i++) {
            assertThat(window.admit(write(era, NOW_MS + AHEAD_MS + i), NOW_MS + i))
                    .isTrue();
        }
        long correctMs = NOW_MS + 20_001;
        assertThat(window.admit(write(era, correctMs), correctMs)).isTrue();
        assertThat(window.admit(write(new ClockEra(), correctMs), correctMs))
                .as("after a restart")
                .isTrue();
        assertThat(window.admit(first, correctMs)).isFalse();
    }
}
