package dev.starling.internal.srp.body;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON keys of control packets and the kind of value that each takes (docs/protocol/srp.md §3). Each key has a bit,
 * so the sets of allowed and required keys are plain integers.
 */
enum BodyField {
    REQUESTER_PEER_ID("requesterPeerId", Kind.PEER_ID),
    RESPONDER_PEER_ID("responderPeerId", Kind.PEER_ID),
    CACHE_SUMMARY_HASH("cacheSummaryHash", Kind.SUMMARY_HASH),
    PROBE_EXTERNAL_PORT("probeExternalPort", Kind.PORT),
    PORT("port", Kind.PORT),
    ADDRESS("address", Kind.ADDRESS),
    REFLECTION_ID("reflectionId", Kind.REFLECTION_ID),
    PING_ID("pingId", Kind.PING_ID),
    NAT_TYPE("natType", Kind.NAT_TYPE),
    UPTIME("uptime", Kind.NUMBER),
    CACHE_SIZE("cacheSize", Kind.NUMBER),
    IS_CONNECTION("isConnection", Kind.BOOLEAN),
    IS_REFLECTION("isReflection", Kind.BOOLEAN),
    IS_PROBE("isProbe", Kind.BOOLEAN),
    IS_DEBUG("isDebug", Kind.BOOLEAN),
    REJECTED("rejected", Kind.BOOLEAN),
    TIMESTAMP("timestamp", Kind.NUMBER),
    IS_RENDEZVOUS("isRendezvous", Kind.BOOLEAN),
    RENDEZVOUS_ADDRESS("rendezvousAddress", Kind.ADDRESS),
    RENDEZVOUS_PORT("rendezvousPort", Kind.PORT),
    RENDEZVOUS_TYPE("rendezvousType", Kind.NAT_TYPE),
    RENDEZVOUS_PEER_ID("rendezvousPeerId", Kind.PEER_ID),
    RENDEZVOUS_DEADLINE("rendezvousDeadline", Kind.NUMBER),
    RENDEZVOUS_REQUESTER_PEER_ID("rendezvousRequesterPeerId", Kind.PEER_ID),
    KEY("key", Kind.TEXT),
    /** Version 0.5.4 writes this key into connection pings. Version 0.6 drops it, and it is ignored here. */
    IS_HEARTBEAT("isHeartbeat", Kind.NUMBER),
    /** Version 0.5.4 writes this key into JOINs. Version 0.6 drops it, and it is ignored here. */
    INITIAL("initial", Kind.BOOLEAN);

    /** The kind of value that a key requires. */
    enum Kind {
        PEER_ID("64 hexadecimal digits"),
        SUMMARY_HASH("40 hexadecimal digits"),
        REFLECTION_ID("12 hexadecimal digits"),
        PING_ID("12 or 13 hexadecimal digits"),
        PORT("a whole number in 1…65535"),
        NAT_TYPE("a NAT type: bits 0 and 2 set, none above 4"),
        ADDRESS("a dotted IPv4 address"),
        NUMBER("a number within ±2^53"),
        BOOLEAN("true or false"),
        TEXT("text");

        /** The description of a valid value, for error messages. */
        final String expected;

        Kind(String expected) {
            this.expected = expected;
        }
    }

    private static final Map<String, BodyField> BY_NAME = byName();

    /** The name of the key in JSON. */
    final String json;

    final Kind kind;

    BodyField(String json, Kind kind) {
        this.json = json;
        this.kind = kind;
    }

    private static Map<String, BodyField> byName() {
        Map<String, BodyField> keys = new LinkedHashMap<>();
        for (BodyField key : values()) {
            keys.put(key.json, key);
        }
        return keys;
    }

    static @Nullable BodyField of(String name) {
        return BY_NAME.get(name);
    }

    /** Returns this key's bit in a set of keys. */
    int bit() {
        return 1 << ordinal();
    }

    /** Returns the keys that a body of this type may have. The set is empty for a query, which may have any keys. */
    static int allowed(BodyType type) {
        return switch (type) {
            case PING -> PING_KEYS;
            case PONG -> PONG_KEYS;
            case INTRO -> INTRO_KEYS;
            case JOIN -> JOIN_KEYS;
            case QUERY -> 0;
        };
    }

    /** Returns the keys that a body of this type must have. */
    static int required(BodyType type) {
        return switch (type) {
            case PING -> set(REQUESTER_PEER_ID);
            case PONG -> PONG_REQUIRED;
            case INTRO -> INTRO_REQUIRED;
            case JOIN -> JOIN_REQUIRED;
            case QUERY -> 0;
        };
    }

    private static final int PING_KEYS = set(
            REQUESTER_PEER_ID,
            CACHE_SUMMARY_HASH,
            PROBE_EXTERNAL_PORT,
            REFLECTION_ID,
            PING_ID,
            NAT_TYPE,
            UPTIME,
            CACHE_SIZE,
            IS_CONNECTION,
            IS_REFLECTION,
            IS_PROBE,
            IS_DEBUG,
            TIMESTAMP,
            IS_HEARTBEAT);

    private static final int PONG_REQUIRED = set(REQUESTER_PEER_ID, RESPONDER_PEER_ID);

    private static final int PONG_KEYS = PONG_REQUIRED
            | set(
                    CACHE_SUMMARY_HASH,
                    PORT,
                    ADDRESS,
                    UPTIME,
                    CACHE_SIZE,
                    NAT_TYPE,
                    IS_REFLECTION,
                    IS_CONNECTION,
                    REFLECTION_ID,
                    PING_ID,
                    IS_DEBUG,
                    IS_PROBE,
                    REJECTED,
                    IS_HEARTBEAT);

    private static final int INTRO_REQUIRED = set(REQUESTER_PEER_ID, RESPONDER_PEER_ID, NAT_TYPE, ADDRESS, PORT);

    private static final int INTRO_KEYS = INTRO_REQUIRED | set(IS_RENDEZVOUS, TIMESTAMP);

    private static final int JOIN_REQUIRED = set(REQUESTER_PEER_ID, NAT_TYPE, ADDRESS, PORT);

    private static final int JOIN_KEYS = JOIN_REQUIRED
            | set(
                    RENDEZVOUS_ADDRESS,
                    RENDEZVOUS_PORT,
                    RENDEZVOUS_TYPE,
                    RENDEZVOUS_PEER_ID,
                    RENDEZVOUS_DEADLINE,
                    RENDEZVOUS_REQUESTER_PEER_ID,
                    KEY,
                    IS_CONNECTION,
                    INITIAL);

    private static int set(BodyField... keys) {
        int bits = 0;
        for (BodyField key : keys) {
            bits |= key.bit();
        }
        return bits;
    }
}
