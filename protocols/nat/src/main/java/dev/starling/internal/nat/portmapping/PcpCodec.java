package dev.starling.internal.nat.portmapping;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Encodes and decodes PCP messages: a 24-byte header, and 36 more bytes for MAP. IPv4 addresses are sent as IPv4-mapped
 * IPv6 addresses (RFC 6887 §7.1, §7.2, §11.1).
 */
final class PcpCodec {
    /** The version in the first byte of a PCP message. */
    public static final int VERSION = 2;

    static final int NONCE_BYTES = 12;
    private static final int HEADER_BYTES = 24;
    private static final int MAP_BYTES = 36;
    private static final int RESPONSE = 128;
    private static final int ANNOUNCE = 0;
    private static final int MAP = 1;

    private PcpCodec() {}

    public static byte[] encode(PcpMessage message) {
        return switch (message) {
            case PcpMessage.AnnounceRequest(IpAddress client) ->
                put(header(HEADER_BYTES, ANNOUNCE, 0, 0), client).array();
            case PcpMessage.MapRequest(IpAddress client, PcpMessage.Mapping mapping, int leaseSeconds) ->
                put(put(header(HEADER_BYTES + MAP_BYTES, MAP, 0, leaseSeconds), client), mapping)
                        .array();
            case PcpMessage.AnnounceResponse(long epochSeconds) ->
                response(HEADER_BYTES, ANNOUNCE, 0, 0, epochSeconds).array();
            case PcpMessage.MapResponse(long epochSeconds, PcpMessage.Mapping mapping, int leaseSeconds) ->
                put(response(HEADER_BYTES + MAP_BYTES, MAP, 0, leaseSeconds, epochSeconds), mapping)
                        .array();
            case PcpMessage.ErrorResponse(int opcode, int result, long epochSeconds) ->
                response(HEADER_BYTES, opcode, result, 0, epochSeconds).array();
        };
    }

    private static ByteBuffer header(int bytes, int opcode, int result, int leaseSeconds) {
        return ByteBuffer.allocate(bytes)
                .put((byte) VERSION)
                .put((byte) opcode)
                .putShort((short) result)
                .putInt(leaseSeconds);
    }

    private static ByteBuffer response(int bytes, int opcode, int result, int leaseSeconds, long epochSeconds) {
        return header(bytes, RESPONSE + opcode, result, leaseSeconds)
                .putInt((int) epochSeconds)
                .put(new byte[12]);
    }

    private static ByteBuffer put(ByteBuffer out, IpAddress ip) {
        return ip.v4() ? out.putLong(0).putInt(0xffff).putInt(ip.ipv4()) : out.put(ip.toArray());
    }

    private static ByteBuffer put(ByteBuffer out, PcpMessage.Mapping mapping) {
        out.put(mapping.nonce().toArray()).put((byte) mapping.localPort().kind().number);
        out.put(new byte[3]).putShort((short) mapping.localPort().port()).putShort((short) mapping.externalPort());
        return put(out, mapping.external());
    }

    /**
     * Decodes a message, or returns empty if it is not a supported PCP message. A NAT-PMP message, for example, has
     * version 0.
     */
    public static Optional<PcpMessage> decode(byte[] data) {
        ByteBuffer in = ByteBuffer.wrap(data);
        if (data.length < HEADER_BYTES || in.get() != VERSION) {
            return Optional.empty();
        }
        int opcode = in.get() & 0xff;
        in.get();
        int result = in.get() & 0xff;
        int leaseSeconds = in.getInt();
        if (opcode < RESPONSE) {
            IpAddress client = address(in);
            return switch (opcode) {
                case ANNOUNCE -> Optional.of(new PcpMessage.AnnounceRequest(client));
                case MAP -> mapping(in).map(mapping -> new PcpMessage.MapRequest(client, mapping, leaseSeconds));
                default -> Optional.empty();
            };
        }
        long epochSeconds = in.getInt() & 0xffffffffL;
        in.position(HEADER_BYTES);
        if (result != 0) {
            return Optional.of(new PcpMessage.ErrorResponse(opcode - RESPONSE, result, epochSeconds));
        }
        return switch (opcode - RESPONSE) {
            case ANNOUNCE -> Optional.of(new PcpMessage.AnnounceResponse(epochSeconds));
            case MAP -> mapping(in).map(mapping -> new PcpMessage.MapResponse(epochSeconds, mapping, leaseSeconds));
            default -> Optional.empty();
        };
    }

    private static IpAddress address(ByteBuffer in) {
        return new IpAddress(in.getLong(), in.getLong(), false);
    }

    private static Optional<PcpMessage.Mapping> mapping(ByteBuffer in) {
        if (in.remaining() < MAP_BYTES) {
            return Optional.empty();
        }
        byte[] nonce = new byte[NONCE_BYTES];
        in.get(nonce);
        int protocol = in.get();
        in.position(in.position() + 3);
        int port = in.getShort() & 0xffff;
        int externalPort = in.getShort() & 0xffff;
        IpAddress external = address(in);
        for (PortMapping.Kind kind : PortMapping.Kind.values()) {
            if (kind.number == protocol && port != 0) {
                return Optional.of(
                        new PcpMessage.Mapping(Bytes.wrap(nonce), new PortMapping(kind, port), externalPort, external));
            }
        }
        return Optional.empty();
    }
}
