package dev.starling.testbed.demo;

import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunSeal;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * The meaning of a datagram in the NAT demonstration, decoded from its bytes.
 *
 * @param label a short name
 * @param content a sentence about the addresses in it, or an empty string
 */
record IcePacket(String label, String content) {
    static final String MESSAGE = "message";

    // The TURN methods (RFC 8656 §17) and the size of a ChannelData header (§12.4).
    private static final int ALLOCATE = 3;
    private static final int REFRESH = 4;
    private static final int SEND = 6;
    private static final int DATA = 7;
    private static final int CHANNEL_HEADER_BYTES = 4;

    /** Decodes a datagram. One that TURN has wrapped is named after its payload. */
    static IcePacket of(byte[] data) {
        if (IcePeer.isText(data)) {
            return new IcePacket(MESSAGE, "");
        }
        if (IcePeer.isDescription(data)) {
            String addresses = IcePeer.Description.decode(data).candidates().stream()
                    .map(candidate -> candidate.address().toString())
                    .collect(Collectors.joining(" and "));
            return new IcePacket("address list", "It lists " + addresses + ".");
        }
        if (!StunCodec.isStun(data)) {
            int length = ((data[2] & 0xff) << 8) | (data[3] & 0xff);
            return of(Arrays.copyOfRange(data, CHANNEL_HEADER_BYTES, CHANNEL_HEADER_BYTES + length));
        }
        StunMessage message = StunCodec.decode(data);
        return switch (message.method()) {
            case StunMessage.BINDING -> binding(message, StunSeal.SHA1.isOn(data));
            case SEND, DATA ->
                of(message.value(StunAttribute.DATA).orElseThrow().toArray());
            case ALLOCATE -> allocation(message);
            case REFRESH -> new IcePacket("TURN refresh" + suffix(message), "");
            default -> new IcePacket("TURN permission" + suffix(message), "");
        };
    }

    /** Returns whether packets of this kind are meant for the other peer, so that the server at most forwards them. */
    boolean isBetweenPeers() {
        return !label.startsWith("STUN") && !label.startsWith("TURN");
    }

    /** Distinguishes a connectivity check, which is authenticated, from a request to the STUN server. */
    private static IcePacket binding(StunMessage message, boolean authenticated) {
        if (authenticated) {
            return new IcePacket(message.type() == StunMessage.Type.REQUEST ? "check" : "check response", "");
        }
        return new IcePacket(
                "STUN" + suffix(message),
                message.mapped()
                        .map(address -> "It reports the public address " + address + ".")
                        .orElse(""));
    }

    private static IcePacket allocation(StunMessage message) {
        if (message.type() == StunMessage.Type.ERROR) {
            return new IcePacket("TURN challenge", "It asks for credentials.");
        }
        boolean authenticated = message.type() == StunMessage.Type.REQUEST
                && message.value(StunAttribute.USERNAME).isPresent();
        return new IcePacket(
                "TURN" + suffix(message),
                message.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS)
                        .map(address -> "It grants the relayed address " + address + ".")
                        .orElse(authenticated ? "It carries credentials." : ""));
    }

    private static String suffix(StunMessage message) {
        return message.type() == StunMessage.Type.REQUEST ? " request" : " response";
    }
}
