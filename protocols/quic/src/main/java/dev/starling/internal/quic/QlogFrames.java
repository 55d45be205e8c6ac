package dev.starling.internal.quic;

import dev.starling.internal.quic.wire.AckFrame;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.WireReader;
import java.util.StringJoiner;

/** Describes the frames of a packet for a {@link Qlog}. It parses them a second time, so a connection without a log pays nothing. */
final class QlogFrames {
    private final WireReader in = new WireReader();

    private QlogFrames() {}

    /** Returns a JSON array. A frame that cannot be parsed is its last element, with the type {@code unknown}. */
    static String describe(byte[] payload, int from, int to) {
        QlogFrames frames = new QlogFrames();
        frames.in.reset(payload, from, to);
        StringJoiner all = new StringJoiner(",", "[", "]");
        while (frames.in.remaining() > 0) {
            all.add("{\"frame_type\":" + frames.next() + "}");
        }
        return all.toString();
    }

    private String next() {
        int type = in.array()[in.position()] & 0xff;
        try {
            in.u8();
            return FrameType.isStream(type) ? stream(type) : other(type);
        } catch (TransportException malformed) {
            return unknown(type);
        }
    }

    private String other(int type) throws TransportException {
        return switch (type) {
            case FrameType.PADDING -> {
                in.skipZeros();
                yield frame("padding");
            }
            case FrameType.PING -> frame("ping");
            case FrameType.ACK, FrameType.ACK_ECN -> ack(type);
            case FrameType.RESET_STREAM -> frame("reset_stream", "stream_id", "error_code", "final_size");
            case FrameType.STOP_SENDING -> frame("stop_sending", "stream_id", "error_code");
            case FrameType.CRYPTO -> frame("crypto", "offset") + data(in.varint());
            case FrameType.NEW_TOKEN -> frame("new_token") + data(in.varint());
            case FrameType.MAX_DATA -> frame("max_data", "maximum");
            case FrameType.MAX_STREAM_DATA -> frame("max_stream_data", "stream_id", "maximum");
            case FrameType.MAX_STREAMS_BIDI, FrameType.MAX_STREAMS_UNI ->
                frame("max_streams", "maximum") + streamType(type == FrameType.MAX_STREAMS_BIDI);
            case FrameType.DATA_BLOCKED -> frame("data_blocked", "limit");
            case FrameType.STREAM_DATA_BLOCKED -> frame("stream_data_blocked", "stream_id", "limit");
            case FrameType.STREAMS_BLOCKED_BIDI, FrameType.STREAMS_BLOCKED_UNI ->
                frame("streams_blocked", "limit") + streamType(type == FrameType.STREAMS_BLOCKED_BIDI);
            case FrameType.NEW_CONNECTION_ID ->
                frame("new_connection_id", "sequence_number", "retire_prior_to")
                        + ",\"connection_id\":\"" + in.bytes(in.u8()).hex() + "\""
                        + skip(TransportParameters.RESET_TOKEN_BYTES);
            case FrameType.RETIRE_CONNECTION_ID -> frame("retire_connection_id", "sequence_number");
            case FrameType.PATH_CHALLENGE -> frame("path_challenge") + skip(Long.BYTES);
            case FrameType.PATH_RESPONSE -> frame("path_response") + skip(Long.BYTES);
            case FrameType.TRANSPORT_CLOSE ->
                frame("connection_close", "error_code", "trigger_frame_type") + ",\"error_space\":\"transport\""
                        + skip(in.varint());
            case FrameType.APPLICATION_CLOSE ->
                frame("connection_close", "error_code") + ",\"error_space\":\"application\"" + skip(in.varint());
            case FrameType.HANDSHAKE_DONE -> frame("handshake_done");
            case FrameType.DATAGRAM -> frame("datagram") + data(in.remaining());
            case FrameType.DATAGRAM_WITH_LENGTH -> frame("datagram") + data(in.varint());
            default -> unknown(type);
        };
    }

    /** Reads a variable-length integer for each field. */
    private String frame(String type, String... fields) throws TransportException {
        StringBuilder text = new StringBuilder("\"" + type + "\"");
        for (String field : fields) {
            text.append(",\"").append(field).append("\":").append(in.varint());
        }
        return text.toString();
    }

    private String stream(int type) throws TransportException {
        return frame("stream", "stream_id")
                + ",\"offset\":" + ((type & FrameType.OFFSET_BIT) == 0 ? 0 : in.varint())
                + data((type & FrameType.LENGTH_BIT) == 0 ? in.remaining() : in.varint())
                + ((type & FrameType.FIN_BIT) == 0 ? "" : ",\"fin\":true");
    }

    private String ack(int type) throws TransportException {
        AckFrame ack = new AckFrame();
        ack.read(type, in);
        StringJoiner ranges = new StringJoiner(",", "\"ack\",\"acked_ranges\":[", "]");
        for (int range = ack.ranges() - 1; range >= 0; range--) {
            ranges.add("[" + ack.smallest(range) + "," + ack.largest(range) + "]");
        }
        return ranges.toString();
    }

    private String data(long length) throws TransportException {
        return skip(length) + ",\"length\":" + length;
    }

    private String skip(long length) throws TransportException {
        in.skip(length);
        return "";
    }

    private static String streamType(boolean bidirectional) {
        return ",\"stream_type\":\"" + (bidirectional ? "bidirectional" : "unidirectional") + "\"";
    }

    private String unknown(int type) {
        in.reset(in.array(), 0, 0);
        return "\"unknown\",\"raw_frame_type\":" + type;
    }
}
