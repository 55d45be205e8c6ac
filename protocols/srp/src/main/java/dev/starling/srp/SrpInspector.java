package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.srp.SrpCodec.Decoded;
import dev.starling.srp.body.SrpBodies;
import dev.starling.srp.body.StrictJson;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
}
