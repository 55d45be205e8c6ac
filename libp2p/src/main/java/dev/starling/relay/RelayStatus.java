package dev.starling.relay;

import java.util.Locale;

/** What a relay answers, or the one that is called by way of it (circuit-v2.md, status codes). */
public enum RelayStatus {
    OK(100),
    RESERVATION_REFUSED(200),
    RESOURCE_LIMIT_EXCEEDED(201),
    PERMISSION_DENIED(202),
    CONNECTION_FAILED(203),
    NO_RESERVATION(204),
    MALFORMED_MESSAGE(400),
    UNEXPECTED_MESSAGE(401),
    /** A number that this version does not know, or none at all. */
    UNKNOWN(0);

    private final int number;

    RelayStatus(int number) {
        this.number = number;
    }

    /** As it stands in a message. */
    public int number() {
        return number;
    }

    /** For counters: {@code no-reservation}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** For people: what it means and the code, by which it is found in documents. */
    public String text() {
        String meaning = switch (this) {
            case RESERVATION_REFUSED -> "the relay gives this peer no place";
            case RESOURCE_LIMIT_EXCEEDED -> "the relay has no room for more";
            case PERMISSION_DENIED -> "it is not allowed";
            case CONNECTION_FAILED -> "the relay cannot reach the peer";
            case NO_RESERVATION -> "the relay does not know the peer, or no longer";
            case OK, MALFORMED_MESSAGE, UNEXPECTED_MESSAGE, UNKNOWN -> "the answer was";
        };
        return meaning + " (" + code() + ")";
    }

    static RelayStatus of(long number) {
        for (RelayStatus status : values()) {
            if (status.number == number) {
                return status;
            }
        }
        return UNKNOWN;
    }
}
