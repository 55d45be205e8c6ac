package dev.starling.internal.srp.body;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Adds a rendezvous to the body of a JOIN, and reconstructs the original body to verify its id. The first public relay
 * adds its own address without changing the packet id (docs/protocol/srp.md §2 and §7), so the id is verified against
 * the text without those additions. All other text is preserved byte for byte, because the id covers it.
 */
public final class JoinBodyRewriter {
    /** The result of searching for the text over which a packet id was computed. */
    public enum Original {
        FOUND,
        /** No such text exists, so the id is forged. */
        NONE,
        /** The relay has overwritten some of the sender's values, so the id cannot be verified. */
        OVERWRITTEN
    }

    /** The keys that a relay sets, in the order in which it appends the missing ones. */
    private static final List<BodyField> RENDEZVOUS_KEYS = List.of(
            BodyField.RENDEZVOUS_ADDRESS,
            BodyField.RENDEZVOUS_PORT,
            BodyField.RENDEZVOUS_TYPE,
            BodyField.RENDEZVOUS_PEER_ID,
            BodyField.RENDEZVOUS_DEADLINE);

    private JoinBodyRewriter() {}

    /**
     * Searches for the sender's original text in a body that a relay has modified.
     *
     * @param hasId tests whether the packet id matches a text
     */
    public static Original original(Bytes filledIn, Predicate<Bytes> hasId) {
        Map<String, String> members = members(filledIn);
        if (members == null || !members.containsKey(BodyField.RENDEZVOUS_DEADLINE.json)) {
            return Original.NONE;
        }
        boolean reply = members.containsKey(BodyField.RENDEZVOUS_REQUESTER_PEER_ID.json);
        boolean overwritten = before(members, BodyField.RENDEZVOUS_PEER_ID, BodyField.RENDEZVOUS_ADDRESS);
        for (BodyField key : RENDEZVOUS_KEYS) {
            if (!reply || key != BodyField.RENDEZVOUS_TYPE) {
                members.remove(key.json);
            }
        }
        if (hasId.test(object(members)) || (reply && withSomeType(members, hasId))) {
            return Original.FOUND;
        }
        // A reply that named its rendezvous peer cannot be reconstructed, because the relay overwrote that id with its
        // own.
        return reply && overwritten ? Original.OVERWRITTEN : Original.NONE;
    }

    /**
     * Tries each valid NAT type, and none, as the original value. In a reply, the relay has overwritten the sender's
     * type with its own.
     */
    private static boolean withSomeType(Map<String, String> members, Predicate<Bytes> hasId) {
        String key = BodyField.RENDEZVOUS_TYPE.json;
        for (int bits = 0; bits < 32; bits++) {
            if (SrpBodies.isNatType(bits)) {
                members.replace(key, member(BodyField.RENDEZVOUS_TYPE, bits));
                if (hasId.test(object(members))) {
                    return true;
                }
            }
        }
        members.remove(key);
        return hasId.test(object(members));
    }

    private static boolean before(Map<String, String> members, BodyField one, BodyField other) {
        for (String name : members.keySet()) {
            if (name.equals(one.json)) {
                return true;
            }
            if (name.equals(other.json)) {
                return false;
            }
        }
        return false;
    }

    /**
     * Adds a rendezvous to the body of a JOIN, as the first public relay does, and overwrites existing values in place.
     * Returns the body unchanged if it is malformed or the result would not fit into a packet.
     *
     * @param natType the relay's NAT type
     * @param deadlineMs the expiry of the rendezvous, in milliseconds since 1970
     */
    public static Bytes addRendezvous(
            Bytes message, IpAddress address, int port, int natType, Bytes peerId, long deadlineMs) {
        Map<String, String> members = members(message);
        if (members == null) {
            return message;
        }
        Object[] values = {address, port, natType, peerId, deadlineMs};
        for (int i = 0; i < values.length; i++) {
            BodyField key = RENDEZVOUS_KEYS.get(i);
            members.put(key.json, member(key, values[i]));
        }
        Bytes filled = object(members);
        return filled.length() <= SrpBodies.BYTES_MAX ? filled : message;
    }

    private static String member(BodyField key, Object value) {
        String object = new String(new BodyWriter().put(key, value).end().backingArray(), StandardCharsets.ISO_8859_1);
        return object.substring(1, object.length() - 1);
    }

    private static Bytes object(Map<String, String> members) {
        return Bytes.wrap(("{" + String.join(",", members.values()) + "}").getBytes(StandardCharsets.ISO_8859_1));
    }

    /**
     * Returns the members of a JSON object in order, mapping each key to the raw text of its key and value with one
     * char per byte. Returns null if {@code message} is not a JSON object.
     */
    private static @Nullable Map<String, String> members(Bytes message) {
        List<String> names = new ArrayList<>();
        List<Integer> starts = new ArrayList<>();
        try (JsonParser parser = StrictJson.body(message)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return null;
            }
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                names.add(name);
                starts.add((int) parser.currentTokenLocation().getByteOffset());
                parser.nextToken();
                parser.skipChildren();
            }
            starts.add((int) parser.currentTokenLocation().getByteOffset());
            if (parser.nextToken() != null) {
                return null;
            }
        } catch (JacksonException malformed) {
            return null;
        }
        String text = new String(message.backingArray(), StandardCharsets.ISO_8859_1);
        Map<String, String> members = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            boolean last = i == names.size() - 1;
            members.put(names.get(i), value(text, starts.get(i), starts.get(i + 1), last));
        }
        return members;
    }

    /** Returns the text of one member without the trailing comma and white space. */
    private static String value(String text, int from, int to, boolean last) {
        String member = text.substring(from, to).strip();
        return last ? member : member.substring(0, member.length() - 1).strip();
    }
}
