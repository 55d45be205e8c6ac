package dev.starling.doors;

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

    private static final int ANSWER = 128;
    private static final int UDP = 1;
    private static final int TCP = 2;

    private NatPmpCodec() {}

    private static int opcode(Door door) {
        return door.kind() == Door.Kind.TCP ? TCP : UDP;
    }

    public static byte[] encode(NatPmpMessage message) {
        return switch (message) {
            case NatPmpMessage.AddressWanted() -> new byte[2];
            case NatPmpMessage.MappingWanted(Door door, int outerPort, int leaseSeconds) ->
                ByteBuffer.allocate(12)
                        .put((byte) 0)
                        .put((byte) opcode(door))
                        .putShort((short) 0)
                        .putShort((short) door.port())
                        .putShort((short) outerPort)
                        .putInt(leaseSeconds)
                        .array();
            case NatPmpMessage.Address(long epochSeconds, IpAddress outer) ->
                answer(12, 0, 0, epochSeconds).put(outer.toArray()).array();
            case NatPmpMessage.Mapping(long epochSeconds, Door door, int outerPort, int leaseSeconds) ->
                answer(16, opcode(door), 0, epochSeconds)
                        .putShort((short) door.port())
                        .putShort((short) outerPort)
                        .putInt(leaseSeconds)
                        .array();
            case NatPmpMessage.Refused(int opcode, int result, long epochSeconds) ->
                answer(8, opcode, result, epochSeconds).array();
        };
    }

    private static ByteBuffer answer(int bytes, int opcode, int result, long epochSeconds) {
        return ByteBuffer.allocate(bytes)
                .put((byte) 0)
                .put((byte) (ANSWER + opcode))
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
        return opcode < ANSWER ? question(opcode, in) : answer(opcode - ANSWER, in);
    }

    private static Optional<NatPmpMessage> question(int opcode, ByteBuffer in) {
        if (opcode == 0) {
            return Optional.of(new NatPmpMessage.AddressWanted());
        }
        if (in.remaining() < 10) {
            return Optional.empty();
        }
        in.getShort();
        return door(opcode, in.getShort())
                .map(door -> new NatPmpMessage.MappingWanted(door, in.getShort() & 0xffff, in.getInt()));
    }

    private static Optional<NatPmpMessage> answer(int opcode, ByteBuffer in) {
        if (in.remaining() < 6) {
            return Optional.empty();
        }
        int result = in.getShort() & 0xffff;
        long epochSeconds = in.getInt() & 0xffffffffL;
        if (result != 0) {
            return Optional.of(new NatPmpMessage.Refused(opcode, result, epochSeconds));
        }
        if (opcode == 0) {
            return in.remaining() < 4
                    ? Optional.empty()
                    : Optional.of(new NatPmpMessage.Address(epochSeconds, IpAddress.ofIpv4(in.getInt())));
        }
        if (in.remaining() < 8) {
            return Optional.empty();
        }
        return door(opcode, in.getShort())
                .map(door -> new NatPmpMessage.Mapping(epochSeconds, door, in.getShort() & 0xffff, in.getInt()));
    }

    private static Optional<Door> door(int opcode, short port) {
        if ((opcode != UDP && opcode != TCP) || port == 0) {
            return Optional.empty();
        }
        return Optional.of(new Door(opcode == TCP ? Door.Kind.TCP : Door.Kind.UDP, port & 0xffff));
    }
}
