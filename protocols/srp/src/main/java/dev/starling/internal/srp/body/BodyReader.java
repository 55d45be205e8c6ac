package dev.starling.internal.srp.body;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * A single-use parser for one JSON body with fixed keys. It collects the values by key and then builds the body's
 * record.
 */
final class BodyReader {
    /** The largest integer that JavaScript represents exactly. */
    private static final long NUMBER_MAX = 1L << 53;

    private static final int SHOWN_MAX = 40;

    private final BodyType type;
    private final @Nullable Object[] values = new @Nullable Object[BodyField.values().length];
    private int seen;
    private boolean unready;

    BodyReader(BodyType type) {
        this.type = type;
    }

    SrpBodies.Parsed read(Bytes message) {
        try (JsonParser parser = StrictJson.flat(message)) {
            String problem = readObject(parser);
            if (problem != null) {
                return new SrpBodies.Parsed.Refused(problem);
            }
            if (parser.nextToken() != null) {
                return new SrpBodies.Parsed.Refused("unexpected data after the JSON object");
            }
            return unready ? new SrpBodies.Parsed.Unready() : new SrpBodies.Parsed.Ok(body());
        } catch (JacksonException malformed) {
            return malformed(malformed);
        }
    }

    private static SrpBodies.Parsed.Refused malformed(JacksonException e) {
        return new SrpBodies.Parsed.Refused("malformed JSON: " + abbreviate(e.getOriginalMessage()));
    }

    /** Reads the object, and returns a description of the first violation or null if it is valid. */
    private @Nullable String readObject(JsonParser parser) {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            return "the body of a " + type + " must be a JSON object, not " + describeToken(parser);
        }
        int allowed = BodyField.allowed(type);
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            BodyField key = BodyField.of(name);
            if (key == null || (key.bit() & allowed) == 0) {
                return "a " + type + " has no key \"" + abbreviate(name) + "\"";
            }
            if ((key.bit() & seen) != 0) {
                return "the key " + key.json + " occurs twice";
            }
            seen |= key.bit();
            String problem = readValue(parser, key);
            if (problem != null) {
                return problem;
            }
        }
        int missing = BodyField.required(type) & ~seen;
        return missing == 0
                ? null
                : "a " + type + " needs the key " + BodyField.values()[Integer.numberOfTrailingZeros(missing)].json;
    }

    private @Nullable String readValue(JsonParser parser, BodyField key) {
        JsonToken token = parser.nextToken();
        if (token == JsonToken.VALUE_NULL && mayBeNull(key)) {
            unready = type == BodyType.JOIN;
            return null;
        }
        Object value = value(parser, token, key.kind);
        values[key.ordinal()] = value;
        return value == null ? key.json + " must be " + key.kind.expected + ", not " + describeToken(parser) : null;
    }

    /**
     * Returns whether the key may be null. Reference peers write null for their own properties that they do not know
     * yet.
     */
    private boolean mayBeNull(BodyField key) {
        return switch (type) {
            case PING, PONG -> key == BodyField.NAT_TYPE;
            case JOIN -> key == BodyField.NAT_TYPE || key == BodyField.ADDRESS || key == BodyField.PORT;
            case INTRO, QUERY -> false;
        };
    }

    private static @Nullable Object value(JsonParser parser, JsonToken token, BodyField.Kind kind) {
        return switch (kind) {
            case BOOLEAN -> token.isBoolean() ? (Object) (token == JsonToken.VALUE_TRUE) : null;
            case PORT -> integer(parser, token, 1, 65_535);
            case NAT_TYPE -> {
                Integer bits = integer(parser, token, 0, 31);
                yield bits != null && SrpBodies.isNatType(bits) ? bits : null;
            }
            case NUMBER -> number(parser, token);
            case PEER_ID -> hexBytes(text(parser, token), 32);
            case SUMMARY_HASH -> hexBytes(text(parser, token), 20);
            case REFLECTION_ID -> hexText(text(parser, token), 12, 12);
            case PING_ID -> hexText(text(parser, token), 12, 13);
            case ADDRESS -> address(text(parser, token));
            case TEXT -> text(parser, token);
        };
    }

    private static @Nullable Integer integer(JsonParser parser, JsonToken token, int min, int max) {
        Long number = number(parser, token);
        return token == JsonToken.VALUE_NUMBER_INT && number != null && number >= min && number <= max
                ? Integer.valueOf(number.intValue())
                : null;
    }

    /** Returns a JavaScript number truncated to an integer, or null if the token is not a number in range. */
    private static @Nullable Long number(JsonParser parser, JsonToken token) {
        if (!token.isNumeric()) {
            return null;
        }
        // The largest allowed integer has 16 digits, so a longer token is not worth parsing as a big integer.
        if (token == JsonToken.VALUE_NUMBER_INT && parser.getStringLength() <= 18) {
            long value = parser.getLongValue();
            return Math.abs(value) <= NUMBER_MAX ? Long.valueOf(value) : null;
        }
        double value = parser.getDoubleValue();
        return Math.abs(value) <= NUMBER_MAX ? Long.valueOf((long) value) : null;
    }

    private static @Nullable String text(JsonParser parser, JsonToken token) {
        return token == JsonToken.VALUE_STRING ? parser.getString() : null;
    }

    private static @Nullable Bytes hexBytes(@Nullable String text, int length) {
        if (text == null || text.length() != 2 * length) {
            return null;
        }
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            int high = digit(text.charAt(2 * i));
            int low = digit(text.charAt(2 * i + 1));
            if ((high | low) < 0) {
                return null;
            }
            bytes[i] = (byte) (high << 4 | low);
        }
        return Bytes.wrap(bytes);
    }

    private static @Nullable String hexText(@Nullable String text, int min, int max) {
        if (text == null || text.length() < min || text.length() > max) {
            return null;
        }
        for (int i = 0; i < text.length(); i++) {
            if (digit(text.charAt(i)) < 0) {
                return null;
            }
        }
        return text;
    }

    /** Returns the value of an ASCII hexadecimal digit, or −1. */
    private static int digit(char c) {
        if (c >= '0' && c <= '9') {
            return c - '0';
        }
        int letter = c | 0x20;
        return c < 0x80 && letter >= 'a' && letter <= 'f' ? letter - 'a' + 10 : -1;
    }

    private static @Nullable IpAddress address(@Nullable String text) {
        if (text == null || text.length() > 15 || text.indexOf(':') >= 0) {
            return null;
        }
        try {
            return IpAddress.parse(text);
        } catch (IllegalArgumentException notAnAddress) {
            return null;
        }
    }

    private static String describeToken(JsonParser parser) {
        JsonToken token = parser.currentToken();
        if (token == null) {
            return "nothing";
        }
        return switch (token) {
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            case VALUE_STRING -> "\"" + abbreviate(parser.getString()) + "\"";
            default -> abbreviate(parser.getString());
        };
    }

    private static String abbreviate(String text) {
        return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "…";
    }

    /** Parses a query, which may be any JSON object. Only the key {@code packetId} is interpreted. */
    static SrpBodies.Parsed parseQuery(Bytes message) {
        try (JsonParser parser = StrictJson.body(message)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return new SrpBodies.Parsed.Refused("a query must be a JSON object, not " + describeToken(parser));
            }
            Bytes packetId = null;
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                JsonToken token = parser.nextToken();
                if (name.equals("packetId")) {
                    packetId = hexBytes(text(parser, token), 32);
                }
                parser.skipChildren();
            }
            return parser.nextToken() == null
                    ? new SrpBodies.Parsed.Ok(new SrpBody.QueryRequest(message, packetId))
                    : new SrpBodies.Parsed.Refused("unexpected data after the JSON object");
        } catch (JacksonException malformed) {
            return malformed(malformed);
        }
    }

    private SrpBody body() {
        return switch (type) {
            case PING -> ping();
            case PONG -> pong();
            case INTRO -> intro();
            case JOIN -> join();
            case QUERY -> throw new IllegalStateException("a " + type + " has no fixed keys");
        };
    }

    private SrpBody ping() {
        return new SrpBody.Ping(
                required(BodyField.REQUESTER_PEER_ID),
                get(BodyField.CACHE_SUMMARY_HASH),
                get(BodyField.PROBE_EXTERNAL_PORT),
                get(BodyField.REFLECTION_ID),
                get(BodyField.PING_ID),
                get(BodyField.NAT_TYPE),
                get(BodyField.UPTIME),
                get(BodyField.CACHE_SIZE),
                get(BodyField.IS_CONNECTION),
                get(BodyField.IS_REFLECTION),
                get(BodyField.IS_PROBE),
                get(BodyField.IS_DEBUG),
                get(BodyField.TIMESTAMP));
    }

    private SrpBody pong() {
        return new SrpBody.Pong(
                required(BodyField.REQUESTER_PEER_ID),
                required(BodyField.RESPONDER_PEER_ID),
                get(BodyField.CACHE_SUMMARY_HASH),
                get(BodyField.PORT),
                get(BodyField.ADDRESS),
                get(BodyField.UPTIME),
                get(BodyField.CACHE_SIZE),
                get(BodyField.NAT_TYPE),
                get(BodyField.IS_REFLECTION),
                get(BodyField.IS_CONNECTION),
                get(BodyField.REFLECTION_ID),
                get(BodyField.PING_ID),
                get(BodyField.IS_DEBUG),
                get(BodyField.IS_PROBE),
                get(BodyField.REJECTED));
    }

    private SrpBody intro() {
        return new SrpBody.Intro(
                required(BodyField.REQUESTER_PEER_ID),
                required(BodyField.RESPONDER_PEER_ID),
                get(BodyField.IS_RENDEZVOUS),
                this.<Integer>required(BodyField.NAT_TYPE),
                required(BodyField.ADDRESS),
                this.<Integer>required(BodyField.PORT),
                get(BodyField.TIMESTAMP));
    }

    private SrpBody join() {
        return new SrpBody.Join(
                get(BodyField.RENDEZVOUS_ADDRESS),
                get(BodyField.RENDEZVOUS_PORT),
                get(BodyField.RENDEZVOUS_TYPE),
                get(BodyField.RENDEZVOUS_PEER_ID),
                get(BodyField.RENDEZVOUS_DEADLINE),
                get(BodyField.RENDEZVOUS_REQUESTER_PEER_ID),
                required(BodyField.REQUESTER_PEER_ID),
                this.<Integer>required(BodyField.NAT_TYPE),
                required(BodyField.ADDRESS),
                get(BodyField.KEY),
                this.<Integer>required(BodyField.PORT),
                get(BodyField.IS_CONNECTION));
    }

    /** Returns the value of a key, whose type follows from the key's {@link BodyField.Kind}. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private <T> @Nullable T get(BodyField key) {
        return (T) values[key.ordinal()];
    }

    @SuppressWarnings("TypeParameterUnusedInFormals")
    private <T> T required(BodyField key) {
        T value = get(key);
        if (value == null) {
            throw new IllegalStateException(key.json + " is missing although it was checked");
        }
        return value;
    }
}
