package dev.starling.internal.nat.portmapping;

import dev.starling.core.IpAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Encodes and decodes NAT-PMP messages (RFC 6886 §3.2, §3.3). A message begins with version 0 and an opcode. A response
 * has the opcode plus 128, a result code and the epoch.
 */
final class NatPmpCodec {
    /** The server port of both NAT-PMP and PCP. */
    public static final int PORT = 5351;

    private static final int RESPONSE = 128;
    private static final int UDP = 1;
    private static final int TCP = 2;

    private NatPmpCodec() {}

    private static int opcode(PortMapping mappedPort) {
        return mappedPort.kind() == PortMapping.Kind.TCP ? TCP : UDP;
    }

    public static byte[] encode(NatPmpMessage message) {
        return switch (message) {
            case NatPmpMessage.AddressRequest() -> new byte[2];
            case NatPmpMessage.MapRequest(PortMapping mappedPort, int externalPort, int leaseSeconds) ->
                ByteBuffer.allocate(12)
                        .put((byte) 0)
                        .put((byte) opcode(mappedPort))
                        .putShort((short) 0)
                        .putShort((short) mappedPort.port())
                        .putShort((short) externalPort)
                        .putInt(leaseSeconds)
                        .array();
            case NatPmpMessage.AddressResponse(long epochSeconds, IpAddress external) ->
                response(12, 0, 0, epochSeconds).put(external.toArray()).array();
            case NatPmpMessage.MapResponse(
                    long epochSeconds,
                    PortMapping mappedPort,
                    int externalPort,
                    int leaseSeconds) ->
                response(16, opcode(mappedPort), 0, epochSeconds)
                        .putShort((short) mappedPort.port())
                        .putShort((short) externalPort)
                        .putInt(leaseSeconds)
                        .array();
            case NatPmpMessage.ErrorResponse(int opcode, int result, long epochSeconds) ->
                response(8, opcode, result, epochSeconds).array();
        };
    }

    private static ByteBuffer response(int bytes, int opcode, int result, long epochSeconds) {
        return ByteBuffer.allocate(bytes)
                .put((byte) 0)
                .put((byte) (RESPONSE + opcode))
                .putShort((short) result)
                .putInt((int) epochSeconds);
    }

    /** Decodes a message, or returns empty if it is not valid NAT-PMP. A PCP message, for example, has version 2. */
    public static Optional<NatPmpMessage> decode(byte[] data) {
        ByteBuffer in = ByteBuffer.wrap(data);
        if (data.length < 2 || in.get() != 0) {
            return Optional.empty();
        }
        int opcode = in.get() & 0xff;
        return opcode < RESPONSE ? request(opcode, in) : response(opcode - RESPONSE, in);
    }

    private static Optional<NatPmpMessage> request(int opcode, ByteBuffer in) {
        if (opcode == 0) {
            return Optional.of(new NatPmpMessage.AddressRequest());
        }
        if (in.remaining() < 10) {
            return Optional.empty();
        }
        in.getShort();
        return localPort(opcode, in.getShort())
                .map(mappedPort -> new NatPmpMessage.MapRequest(mappedPort, in.getShort() & 0xffff, in.getInt()));
    }

    private static Optional<NatPmpMessage> response(int opcode, ByteBuffer in) {
        if (in.remaining() < 6) {
            return Optional.empty();
        }
        int result = in.getShort() & 0xffff;
        long epochSeconds = in.getInt() & 0xffffffffL;
        if (result != 0) {
            return Optional.of(new NatPmpMessage.ErrorResponse(opcode, result, epochSeconds));
        }
        if (opcode == 0) {
            return in.remaining() < 4
                    ? Optional.empty()
                    : Optional.of(new NatPmpMessage.AddressResponse(epochSeconds, IpAddress.ofIpv4(in.getInt())));
        }
        if (in.remaining() < 8) {
            return Optional.empty();
        }
        return localPort(opcode, in.getShort())
                .map(mappedPort ->
                        new NatPmpMessage.MapResponse(epochSeconds, mappedPort, in.getShort() & 0xffff, in.getInt()));
    }

    private static Optional<PortMapping> localPort(int opcode, short port) {
        if ((opcode != UDP && opcode != TCP) || port == 0) {
            return Optional.empty();
        }
        return Optional.of(new PortMapping(opcode == TCP ? PortMapping.Kind.TCP : PortMapping.Kind.UDP, port & 0xffff));
    }
}
