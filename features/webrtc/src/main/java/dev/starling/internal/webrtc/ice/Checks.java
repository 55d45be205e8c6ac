package dev.starling.internal.webrtc.ice;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunSeal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Encodes the Binding requests and responses of connectivity checks (RFC 8445 §7). */
public final class Checks {
    /** The size of a signed request without USE-CANDIDATE and without the text of its USERNAME. */
    private static final int REQUEST_OVERHEAD_BYTES = 76;

    private Checks() {}

    /** Returns the size of a signed request that does not nominate. */
    static int requestBytes(String remoteUfrag, String localUfrag) {
        int usernameBytes = remoteUfrag.length() + 1 + localUfrag.length();
        return REQUEST_OVERHEAD_BYTES + ((usernameBytes + 3) & ~3);
    }

    /** Returns the Binding message in a datagram, or null if there is none. */
    public static @Nullable StunMessage decode(byte[] datagram) {
        try {
            StunMessage message = StunCodec.isStun(datagram) ? StunCodec.decode(datagram) : null;
            return message != null && message.method() == StunMessage.BINDING ? message : null;
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** Returns a request with a new transaction id. */
    public static StunMessage request(
            String remoteUfrag,
            String localUfrag,
            boolean controlling,
            long tieBreaker,
            boolean nominating,
            RandomGenerator random) {
        List<StunAttribute> attributes = new ArrayList<>();
        attributes.add(StunAttribute.text(StunAttribute.USERNAME, remoteUfrag + ":" + localUfrag));
        attributes.add(StunAttribute.number(StunAttribute.PRIORITY, (int) Candidate.Type.PEER_REFLEXIVE.priority(0)));
        attributes.add(new StunAttribute(
                controlling ? StunAttribute.ICE_CONTROLLING : StunAttribute.ICE_CONTROLLED,
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(tieBreaker).array())));
        if (nominating) {
            attributes.add(new StunAttribute(StunAttribute.USE_CANDIDATE, Bytes.EMPTY));
        }
        return StunMessage.binding(random, attributes.toArray(StunAttribute[]::new));
    }

    /** Returns the success response to a request from the given address. */
    public static StunMessage success(StunMessage request, Endpoint from) {
        return request.answer(
                StunMessage.Type.SUCCESS,
                List.of(StunAttribute.xorAddress(StunAttribute.XOR_MAPPED_ADDRESS, from, request.transaction())));
    }

    /** Encodes a message with MESSAGE-INTEGRITY and FINGERPRINT. The password is that of the agent that responds. */
    public static byte[] sign(StunMessage message, String password) {
        return StunSeal.fingerprint(StunSeal.SHA1.sign(StunCodec.encode(message), Bytes.utf8(password)));
    }

    /** Returns whether a datagram is signed with the password. */
    public static boolean isSigned(byte[] datagram, String password) {
        return StunSeal.SHA1.isValid(datagram, Bytes.utf8(password));
    }
}
