package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.SrpCodec.Decoded;
import dev.starling.internal.srp.body.SrpBodies;
import dev.starling.internal.srp.body.StrictJson;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Converts datagrams to JSON lines and back. A line has the frame's fields in wire order, the JSON body if the type has
 * one, and the result of verifying the packet id. Byte strings are in hexadecimal exactly as on the wire ({@code "00"}
 * is an unset field and {@code ""} an empty one). The conversion is lossless: {@link #encode} reproduces the datagram.
 */
public final class SrpInspector {
    private SrpInspector() {}

    /** A byte string field of the frame and its name in the JSON line. */
    record Field(String name, Function<SrpPacket, Bytes> of) {}

    /** The byte string fields in wire order, except the message, which is written separately. */
    private static final List<Field> FIELDS = List.of(
            new Field("clusterId", SrpPacket::clusterId),
            new Field("subclusterId", SrpPacket::subclusterId),
            new Field("previousId", SrpPacket::previousId),
            new Field("packetId", SrpPacket::packetId),
            new Field("nextId", SrpPacket::nextId),
            new Field("usr1", SrpPacket::usr1),
            new Field("usr2", SrpPacket::usr2),
            new Field("usr3", SrpPacket::usr3),
            new Field("usr4", SrpPacket::usr4),
            new Field("sig", SrpPacket::sig));

    /**
     * Describes a datagram as one JSON object on one line. The fields are {@code type}, {@code typeName},
     * {@code version}, {@code clock}, {@code hops}, {@code index}, {@code ttl}, {@code clusterId},
     * {@code subclusterId}, {@code previousId}, {@code packetId}, {@code nextId}, {@code usr1}…{@code usr4},
     * {@code sig}, {@code message} (the parsed body, or null if it is binary), {@code messageHex} and
     * {@code packetIdValid} (null if that depends on other datagrams).
     *
     * <p>For an invalid packet or body, the object has only {@code error} (the code of an {@link SrpRejection}) and
     * {@code reason}. Any version is accepted, and trailing bytes are ignored. This method never throws.
     */
    public static String describe(byte[] datagram) {
        return switch (SrpCodec.decode(datagram)) {
            case Decoded.Refused refused -> refusal(refused.reason(), refused.detail());
            case Decoded.Ok ok -> {
                String problem = bodyProblem(ok.packet());
                yield problem == null ? line(ok.packet()) : refusal(SrpRejection.BAD_BODY, problem);
            }
        };
    }

    /**
     * Returns the exact datagram for a line from {@link #describe}. Omitted fields take the wire defaults. Without
     * {@code messageHex}, the body is {@code message} as compact JSON with its keys in their original order.
     * {@code packetIdValid} is ignored.
     *
     * @throws IllegalArgumentException if the line is not such an object; the message names the wrong field and its
     *     valid values
     */
    public static byte[] encode(String jsonLine) {
        return SrpCodec.encodeVerbatim(JsonPacketParser.read(jsonLine).packet());
    }

    private static String line(SrpPacket p) {
        StringBuilder out = new StringBuilder(1024);
        out.append("{\"type\":").append(p.type().code());
        out.append(",\"typeName\":\"").append(p.type()).append('"');
        out.append(",\"version\":").append(p.version());
        out.append(",\"clock\":").append(p.clock());
        out.append(",\"hops\":").append(p.hops());
        out.append(",\"index\":").append(p.index());
        out.append(",\"ttl\":").append(p.ttlMs());
        for (Field field : FIELDS) {
            out.append(",\"").append(field.name()).append("\":\"");
            out.append(field.of().apply(p).hex()).append('"');
        }
        out.append(",\"message\":").append(hasJson(p) ? StrictJson.compact(p.message()) : null);
        out.append(",\"messageHex\":\"").append(p.message().hex()).append('"');
        out.append(",\"packetIdValid\":")
                .append(
                        switch (PacketIds.verify(p, null)) {
                            case VALID -> "true";
                            case INVALID -> "false";
                            case UNKNOWN -> "null";
                        });
        return out.append('}').toString();
    }

    private static String refusal(SrpRejection error, String reason) {
        StringBuilder out = new StringBuilder("{\"error\":");
        StrictJson.appendString(out, error.code());
        out.append(",\"reason\":");
        StrictJson.appendString(out, reason);
        return out.append('}').toString();
    }

    /** Returns whether the packet's body may be JSON rather than binary (§1). */
    private static boolean hasJson(SrpPacket p) {
        return switch (p.type()) {
            case PING, PONG, INTRO, JOIN, QUERY -> true;
            case PUBLISH, STREAM, SYNC -> p.index() == 0;
        };
    }

    /**
     * Returns a description of what is wrong with the body, or null if it is valid. A QUERY that is not JSON is treated
     * as binary, as in the reference implementation (§1).
     */
    private static @Nullable String bodyProblem(SrpPacket p) {
        boolean checked = switch (p.type()) {
            case PING, PONG, INTRO, JOIN -> true;
            case QUERY -> !PacketIds.isResponse(p) && StrictJson.compact(p.message()) != null;
            case PUBLISH, STREAM, SYNC -> false;
        };
        return checked && SrpCodec.body(p) instanceof SrpBodies.Parsed.Refused refused ? refused.detail() : null;
    }

    /** Parses a JSON line of {@link SrpInspector} back into a packet. */
    private static final class JsonPacketParser {
        private static final long U32_MAX = 0xffff_ffffL;

        private final SrpPacket.Builder packet = SrpPacket.of(SrpType.PING);
        private @Nullable SrpType type;
        private @Nullable String message;
        private @Nullable Bytes messageBytes;

        private JsonPacketParser() {}

        /**
         * Parses a line.
         *
         * @throws IllegalArgumentException if the line does not describe a packet
         */
        static JsonPacketParser read(String jsonLine) {
            JsonPacketParser line = new JsonPacketParser();
            try (JsonParser parser = StrictJson.line(jsonLine)) {
                if (parser.nextToken() != JsonToken.START_OBJECT) {
                    throw new IllegalArgumentException("not a JSON object: give a line as the inspector prints it");
                }
                for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                    parser.nextToken();
                    line.field(parser, name);
                }
                if (parser.nextToken() != null) {
                    throw new IllegalArgumentException(
                            "unexpected data after the JSON object: give one object per line");
                }
            } catch (JacksonException malformed) {
                throw new IllegalArgumentException("malformed JSON: " + malformed.getOriginalMessage(), malformed);
            }
            return line;
        }

        /**
         * Builds the packet. Its message comes from {@code messageHex} if that is present, and otherwise from
         * {@code message}.
         */
        SrpPacket packet() {
            if (type == null) {
                throw new IllegalArgumentException("the field type is missing: give 1…8, or typeName");
            }
            if (messageBytes == null) {
                messageBytes = message == null ? SrpPacket.UNSET : Bytes.utf8(message);
            } else if (message != null && !message.equals(StrictJson.compact(messageBytes))) {
                throw new IllegalArgumentException(
                        "message and messageHex disagree: leave messageHex out to use message");
            }
            return packet.type(type).message(messageBytes).build();
        }

        private void field(JsonParser parser, String name) {
            switch (name) {
                case "type" -> setType(name, SrpType.of((int) number(parser, name, 1, 8)));
                case "typeName" -> setType(name, typeNamed(parser));
                case "version" -> packet.version((int) number(parser, name, 0, 0xffff));
                case "clock" -> packet.clock(number(parser, name, 0, U32_MAX));
                case "hops" -> packet.hops(number(parser, name, 0, U32_MAX));
                case "index" -> packet.index((int) number(parser, name, Integer.MIN_VALUE, Integer.MAX_VALUE));
                case "ttl" -> packet.ttlMs(number(parser, name, 0, U32_MAX));
                case "clusterId" -> packet.clusterId(hex(parser, name));
                case "subclusterId" -> packet.subclusterId(hex(parser, name));
                case "previousId" -> packet.previousId(hex(parser, name));
                case "packetId" -> packet.packetId(hex(parser, name));
                case "nextId" -> packet.nextId(hex(parser, name));
                case "usr1" -> packet.usr1(hex(parser, name));
                case "usr2" -> packet.usr2(hex(parser, name));
                case "usr3" -> packet.usr3(hex(parser, name));
                case "usr4" -> packet.usr4(hex(parser, name));
                case "sig" -> packet.sig(hex(parser, name));
                case "message" -> message = json(parser);
                case "messageHex" -> messageBytes = hex(parser, name);
                case "packetIdValid" -> parser.skipChildren();
                case "error", "reason" ->
                    throw new IllegalArgumentException(
                            "the line describes an error, not a packet, so it cannot be encoded");
                default ->
                    throw new IllegalArgumentException(
                            "unknown field \"" + name + "\": use only the fields that the inspector prints");
            }
        }

        private void setType(String name, @Nullable SrpType value) {
            if (type != null && type != value) {
                throw new IllegalArgumentException("type and typeName disagree at " + name + ": leave one of them out");
            }
            type = value;
        }

        private static SrpType typeNamed(JsonParser parser) {
            String name = parser.getString();
            for (SrpType type : SrpType.values()) {
                if (type.name().equals(name)) {
                    return type;
                }
            }
            throw new IllegalArgumentException(
                    "typeName must be one of PING, PONG, INTRO, JOIN, PUBLISH, STREAM, SYNC, QUERY," + " not \"" + name
                            + "\"");
        }

        private static @Nullable String json(JsonParser parser) {
            if (parser.currentToken() == JsonToken.VALUE_NULL) {
                return null;
            }
            StringBuilder text = new StringBuilder(256);
            StrictJson.copyValue(parser, text);
            return text.toString();
        }

        private static long number(JsonParser parser, String name, long min, long max) {
            String text = parser.getString();
            if (parser.currentToken() == JsonToken.VALUE_NUMBER_INT && text.length() <= 18) {
                long value = parser.getLongValue();
                if (value >= min && value <= max) {
                    return value;
                }
            }
            throw new IllegalArgumentException(
                    name + " must be a whole number in " + min + "…" + max + ", not " + text);
        }

        private static Bytes hex(JsonParser parser, String name) {
            if (parser.currentToken() == JsonToken.VALUE_STRING) {
                try {
                    return Bytes.fromHex(parser.getString());
                } catch (IllegalArgumentException notHex) {
                    throw new IllegalArgumentException(name + " is not hexadecimal: " + notHex.getMessage(), notHex);
                }
            }
            throw new IllegalArgumentException(name + " must be a hexadecimal string, not " + parser.getString());
        }
    }
}
