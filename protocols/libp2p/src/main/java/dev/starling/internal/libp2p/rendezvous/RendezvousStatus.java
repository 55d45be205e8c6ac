package dev.starling.internal.libp2p.rendezvous;

import java.util.Arrays;
import java.util.Locale;

/** The status in a response from a rendezvous point. */
public enum RendezvousStatus {
    OK(0),
    INVALID_NAMESPACE(100),
    INVALID_SIGNED_PEER_RECORD(101),
    INVALID_TTL(102),
    INVALID_COOKIE(103),
    NOT_AUTHORIZED(200),
    INTERNAL_ERROR(300),
    /** The point is full, or the client has exceeded its rate limit. */
    UNAVAILABLE(400);

    private final int number;

    RendezvousStatus(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    static RendezvousStatus of(long number) {
        return Arrays.stream(values())
                .filter(status -> status.number == number)
                .findFirst()
                .orElse(INTERNAL_ERROR);
    }

    /** Returns the name in lower case with dashes. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
