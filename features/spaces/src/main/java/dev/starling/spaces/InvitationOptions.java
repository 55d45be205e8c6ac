package dev.starling.spaces;

import java.time.Duration;

/** The terms of an invitation. By default, it works once and for seven days. This class is not thread-safe. */
public final class InvitationOptions {
    private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);

    private int uses = 1;
    private Duration lifetime = Duration.ofDays(7);

    InvitationOptions() {}

    /**
     * Sets how many devices can join.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public InvitationOptions uses(int value) {
        if (value < 1) {
            throw new IllegalArgumentException("an invitation needs at least one use, not " + value);
        }
        uses = value;
        return this;
    }

    /**
     * Sets the time after which the invitation expires, by the clock of the member that is asked to redeem it.
     *
     * @throws IllegalArgumentException unless the value is positive and at most 100 years
     */
    public InvitationOptions lifetime(Duration value) {
        if (!value.isPositive() || value.compareTo(LIFETIME_MAX) > 0) {
            throw new IllegalArgumentException(
                    "the lifetime of an invitation must be positive and at most 100 years, not " + value);
        }
        lifetime = value;
        return this;
    }

    int uses() {
        return uses;
    }

    Duration lifetime() {
        return lifetime;
    }
}
