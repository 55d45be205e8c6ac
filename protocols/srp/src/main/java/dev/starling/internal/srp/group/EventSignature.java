package dev.starling.internal.srp.group;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.Hashes;
import java.util.Arrays;

/**
 * The event names and signatures of the event layer (docs/protocol/srp.md §13). The reference implementation signs a
 * message only from byte 64 on. The first 64 bytes are therefore unprotected, and a message of up to 64 bytes has the
 * signature of the empty string.
 */
public final class EventSignature {
    private static final int UNSIGNED_BYTES = 64;

    private EventSignature() {}

    /** Returns the {@code usr1} value for an event name. */
    public static Bytes eventHash(String name) {
        return Bytes.wrap(Hashes.sha256(Bytes.utf8(name).backingArray()));
    }

    /** Returns the 64-byte {@code sig} of an event, computed over the message before encryption. */
    public static Bytes sign(Identity identity, Bytes plaintext) {
        return Bytes.wrap(identity.sign(signedPart(plaintext)));
    }

    /** Returns whether {@code sig} is a valid signature by the key {@code usr2}. Wrong lengths yield false. */
    public static boolean verify(Bytes usr2, Bytes sig, Bytes plaintext) {
        return Ed25519.verify(usr2.backingArray(), signedPart(plaintext), sig.backingArray());
    }

    private static byte[] signedPart(Bytes plaintext) {
        byte[] all = plaintext.backingArray();
        return Arrays.copyOfRange(all, Math.min(UNSIGNED_BYTES, all.length), all.length);
    }
}
