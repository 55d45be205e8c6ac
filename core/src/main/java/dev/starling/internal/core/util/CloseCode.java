package dev.starling.internal.core.util;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The reasons for the end of a dial, a connection or a stream on which a decision depends. Events and counters carry a reason as a stable
 * code, because an application's transports and protocols add their own. The code is the constant's name in lower case, with hyphens.
 */
public enum CloseCode {
    FINISHED,
    CLOSED,
    GONE_AWAY,
    RESET,
    REFUSED,
    TIMEOUT,
    UNREACHABLE,
    NO_PORT,
    NO_TRANSPORT,
    UNFINISHED,
    UNTRIED,
    BACKING_OFF,
    BLACK_HOLE,
    WAY_LOST,
    WRONG_PEER,
    SELF,
    TLS,
    CERTIFICATE_EARLY,
    CERTIFICATE_EXPIRED,

    FRAME_TOO_LONG,
    RELAY_NO_RESERVATION,
    RELAY_CONNECTION_FAILED,
    RELAY_UNREACHABLE,
    TOO_MANY,
    TOO_MANY_WAITING,
    TRIMMED,
    EVICTED,
    TOO_MANY_PENDING,
    PUSHED_OUT,
    TOO_MANY_OF_ADDRESS,
    TOO_FAST,
    TOO_MANY_OF_PEER,
    TOO_MANY_CONNECTS,
    FULL,
    MALFORMED,
    KAD_MALFORMED,
    NO_MEMORY,
    STALLED,
    /** Any other code. */
    OTHER;

    /** The prefix of the codes of a failed negotiation of the security protocol. */
    public static final String SECURITY_PREFIX = "security-";

    private static final Map<String, CloseCode> BY_CODE = new HashMap<>();

    static {
        for (CloseCode reason : values()) {
            BY_CODE.put(reason.code, reason);
        }
    }

    /** The code in events and in the names of counters. */
    public final String code = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Returns the reason with exactly this code, or {@link #OTHER}. */
    public static CloseCode of(String code) {
        return BY_CODE.getOrDefault(code, OTHER);
    }

    /** Returns whether a code is exactly this reason's. */
    public boolean is(String other) {
        return code.equals(other);
    }

    /** Like {@link #is}, but also accepts the name of a layer as a prefix, as in {@code relay-timeout}. */
    public boolean isAtAnyLayer(String other) {
        return other.endsWith(code);
    }

    /** Like {@link #is}, but also accepts a detail as a suffix, as in {@code reset-here}. */
    public boolean isWithAnyDetail(String other) {
        return other.startsWith(code);
    }
}
