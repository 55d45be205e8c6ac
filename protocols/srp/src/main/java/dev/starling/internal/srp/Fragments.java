package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.body.StrictJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Splits and joins messages that exceed one packet. Such a message consists of a head and of fragments that are chained
 * by their ids (docs/protocol/srp.md §2).
 */
public final class Fragments {
    /** The {@code meta} that the reference implementation writes if the application supplies none. */
    public static final Bytes NO_META = Bytes.utf8("{}");

    private static final int DISTINCTION_BYTES = 8;

    /** The end of {@code meta} and the following key, as every sender writes them. */
    private static final String TS_AFTER_META = "},\"ts\":";

    private static final int BYTES_EACH = SrpPacket.MESSAGE_MAX;

    private Fragments() {}

    /**
     * The fields of a head.
     *
     * @param size the message size in bytes, from 1 to {@code indexes}·1024
     * @param indexes the number of fragments that follow, at least 1
     * @param tsMs the sender's time in milliseconds since 1970, or 0 if it is absent
     */
    public record Head(long size, int indexes, long tsMs) {}

    /**
     * Returns the packets of a message: a single packet if it fits, otherwise a head and its fragments.
     *
     * @param template supplies all fields except index, packetId and message; its previousId goes to the head, its
     *     nextId to the last packet, and the rest to every packet
     * @param sealed the message as it is sent on the wire
     * @param tsMs the time in milliseconds since 1970
     * @param metaJson a JSON object in ASCII, which is unused for a single packet
     * @throws IllegalArgumentException if the head does not fit into a packet
     */
    public static List<SrpPacket> split(SrpPacket template, Bytes sealed, long tsMs, Bytes metaJson) {
        if (sealed.length() <= BYTES_EACH) {
            return List.of(template.with()
                    .index(-1)
                    .message(sealed)
                    .packetId(PacketIds.first(sealed))
                    .build());
        }
        List<Bytes> bodies = bodies(sealed, tsMs, metaJson);
        List<Bytes> ids = new ArrayList<>(bodies.size());
        for (Bytes body : bodies) {
            ids.add(ids.isEmpty() ? PacketIds.first(body) : PacketIds.next(ids.getLast(), body));
        }
        List<SrpPacket> packets = new ArrayList<>(bodies.size());
        for (int i = 0; i < bodies.size(); i++) {
            packets.add(template.with()
                    .index(i)
                    .previousId(i == 0 ? template.previousId() : ids.getFirst())
                    .packetId(ids.get(i))
                    .nextId(i + 1 < ids.size() ? ids.get(i + 1) : template.nextId())
                    .message(bodies.get(i))
                    .build());
        }
        return packets;
    }

    /**
     * Returns a {@code meta} that is unique to the message. A head's id is the hash of its text, so without this, two
     * messages of the same size in the same millisecond would get the same id and the second would be dropped as a
     * duplicate.
     */
    static Bytes distinctMeta(Bytes sealed) {
        return Bytes.utf8("{\"id\":\""
                + PacketIds.first(sealed).slice(0, DISTINCTION_BYTES).hex() + "\"}");
    }

    /** Returns the packet bodies: the head's JSON followed by the slices of the message. */
    private static List<Bytes> bodies(Bytes sealed, long tsMs, Bytes metaJson) {
        int count = (sealed.length() + BYTES_EACH - 1) / BYTES_EACH;
        Bytes head = Bytes.concat(
                Bytes.utf8("{\"meta\":"),
                metaJson,
                Bytes.utf8(",\"ts\":" + tsMs + ",\"size\":" + sealed.length() + ",\"indexes\":" + count + "}"));
        if (head.length() > BYTES_EACH) {
            throw new IllegalArgumentException("the message's metadata of " + metaJson.length()
                    + " bytes does not fit into its first packet: shorten it");
        }
        List<Bytes> bodies = new ArrayList<>(count + 1);
        bodies.add(head);
        for (int at = 0; at < sealed.length(); at += BYTES_EACH) {
            bodies.add(sealed.slice(at, Math.min(at + BYTES_EACH, sealed.length())));
        }
        return bodies;
    }

    /**
     * Restores a head to the form that its sender created. A reference peer that has reassembled a message adds
     * {@code ts} to the {@code meta} of its cached head, and then relays the changed text under the old id
     * (docs/protocol/srp.md §2). The id verifies the text without that addition.
     *
     * @return a packet whose id matches its message, or {@code packet} itself if it cannot be restored
     */
    public static SrpPacket original(SrpPacket packet) {
        if (packet.index() != 0 || packet.packetId().equals(PacketIds.first(packet.message()))) {
            return packet;
        }
        String text = new String(packet.message().backingArray(), StandardCharsets.ISO_8859_1);
        int metaEnd = text.lastIndexOf(TS_AFTER_META);
        int valueEnd = text.indexOf(',', metaEnd + TS_AFTER_META.length());
        if (metaEnd < 0 || valueEnd < 0) {
            return packet;
        }
        String added = "\"ts\":" + text.substring(metaEnd + TS_AFTER_META.length(), valueEnd);
        String before = text.substring(0, metaEnd);
        if (!before.endsWith(added)) {
            return packet;
        }
        String stripped = before.substring(0, before.length() - added.length());
        stripped = stripped.endsWith(",") ? stripped.substring(0, stripped.length() - 1) : stripped;
        Bytes message = Bytes.wrap((stripped + text.substring(metaEnd)).getBytes(StandardCharsets.ISO_8859_1));
        return packet.packetId().equals(PacketIds.first(message))
                ? packet.with().message(message).build()
                : packet;
    }

    /**
     * Parses the body of a packet with index 0, ignoring unknown keys.
     *
     * @param fragmentsMax the maximum number of fragments to accept
     * @return the head, or null if it is malformed, lacks {@code meta}, or announces a size that its fragments cannot
     *     hold
     */
    public static @Nullable Head head(Bytes message, int fragmentsMax) {
        boolean meta = false;
        long size = -1;
        long indexes = -1;
        long tsMs = 0;
        try (JsonParser parser = StrictJson.body(message)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return null;
            }
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                JsonToken token = parser.nextToken();
                switch (name) {
                    case "meta" -> meta = token == JsonToken.START_OBJECT;
                    case "size" -> size = nonNegativeInteger(parser, token);
                    case "indexes" -> indexes = nonNegativeInteger(parser, token);
                    case "ts" -> tsMs = nonNegativeInteger(parser, token);
                    default -> {}
                }
                parser.skipChildren();
            }
            if (parser.nextToken() != null) {
                return null;
            }
        } catch (JacksonException malformed) {
            return null;
        }
        boolean valid = meta && tsMs >= 0 && indexes >= 1 && indexes <= fragmentsMax && size >= 1;
        return valid && size <= indexes * BYTES_EACH ? new Head(size, (int) indexes, tsMs) : null;
    }

    /** Returns the current token as a non-negative integer of at most 16 digits, as JavaScript writes them, or −1. */
    private static long nonNegativeInteger(JsonParser parser, JsonToken token) {
        if (token != JsonToken.VALUE_NUMBER_INT || parser.getStringLength() > 16) {
            return -1;
        }
        return Math.max(-1, parser.getLongValue());
    }

    /**
     * Joins the fragments into the message, truncated or zero-padded to the announced size.
     *
     * @param fragmentsByIndex the packets with index 1…{@code head.indexes()}, in this order and without duplicates
     */
    public static Bytes compose(Head head, List<SrpPacket> fragmentsByIndex) {
        byte[] whole = new byte[Math.toIntExact(head.size())];
        int at = 0;
        for (SrpPacket fragment : fragmentsByIndex) {
            int length = Math.min(fragment.message().length(), whole.length - at);
            System.arraycopy(fragment.message().backingArray(), 0, whole, at, length);
            at += length;
        }
        return Bytes.wrap(whole);
    }
}
