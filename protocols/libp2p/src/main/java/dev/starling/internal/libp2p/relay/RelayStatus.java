package dev.starling.internal.libp2p.relay;

import java.util.Locale;

/** The status in a response from a relay or from the target of a circuit (circuit-v2.md, status codes). */
public enum RelayStatus {
    OK(100),
    RESERVATION_REFUSED(200),
    RESOURCE_LIMIT_EXCEEDED(201),
    PERMISSION_DENIED(202),
    CONNECTION_FAILED(203),
    NO_RESERVATION(204),
    MALFORMED_MESSAGE(400),
    UNEXPECTED_MESSAGE(401),
    /** The status is absent, or its number is unknown to this implementation. */
    UNKNOWN(0);

    private final int number;

    RelayStatus(int number) {
        this.number = number;
    }

    /** Returns the number on the wire. */
    public int number() {
        return number;
    }

    /** Returns the name used in counters, such as {@code no-reservation}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a human-readable description, followed by the code under which the documentation lists it. */
    public String text() {
        String meaning = switch (this) {
            case RESERVATION_REFUSED -> "the relay refused the reservation";
            case RESOURCE_LIMIT_EXCEEDED -> "the relay has reached a resource limit";
            case PERMISSION_DENIED -> "the request is not allowed";
            case CONNECTION_FAILED -> "the relay cannot reach the peer";
            case NO_RESERVATION -> "the peer has no reservation on the relay";
            case OK, MALFORMED_MESSAGE, UNEXPECTED_MESSAGE, UNKNOWN -> "unexpected relay status";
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
