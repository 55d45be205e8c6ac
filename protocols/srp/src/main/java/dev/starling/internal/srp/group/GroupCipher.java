package dev.starling.internal.srp.group;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.SealedBox;
import dev.starling.internal.core.crypto.X25519;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The encryption of a group in the reference's format (docs/protocol/srp.md §12). A message is put in a sealed box to the group's own
 * key, signed with that key, and put in a second sealed box. This proves membership but not authorship, because every
 * member holds the same key.
 */
public final class GroupCipher {
    /** The number of bytes that encryption adds, for two boxes and a signature. */
    public static final int OVERHEAD = 2 * SealedBox.OVERHEAD + 64;

    private static final int SIGNATURE_BYTES = 64;

    private final Identity signer;
    private final byte[] signingKey;
    private final byte[] boxSecret;
    private final byte[] boxKey;

    /**
     * Derives the group's signing and encryption keys, which is slow.
     *
     * @param sharedKey the members' shared secret, which is the seed of the group's Ed25519 key
     * @param publicKey the public half of that key, which is the group's id
     */
    public GroupCipher(Bytes sharedKey, Bytes publicKey) {
        signer = Identity.ofSeed(sharedKey);
        signingKey = publicKey.backingArray();
        boxSecret = X25519.fromEd25519Seed(sharedKey.backingArray());
        boxKey = X25519.publicKey(boxSecret);
    }

    /**
     * Encrypts {@code plain} for the members of the group. It draws two ephemeral keys from {@code random}, the inner
     * one first.
     */
    public byte[] seal(byte[] plain, RandomGenerator random) {
        byte[] inner = SealedBox.seal(plain, boxKey, random);
        byte[] signature = signer.sign(inner);
        byte[] signed = Arrays.copyOf(signature, SIGNATURE_BYTES + inner.length);
        System.arraycopy(inner, 0, signed, SIGNATURE_BYTES, inner.length);
        return SealedBox.seal(signed, boxKey, random);
    }

    /** Decrypts a message. Returns null if it is for another group, is not from a member, or was altered. */
    public byte @Nullable [] open(byte[] sealed) {
        byte[] signed = SealedBox.open(sealed, boxKey, boxSecret);
        if (signed == null || signed.length <= SIGNATURE_BYTES) {
            return null;
        }
        byte[] signature = Arrays.copyOf(signed, SIGNATURE_BYTES);
        byte[] inner = Arrays.copyOfRange(signed, SIGNATURE_BYTES, signed.length);
        // Ed25519 is deterministic and every member has the key, so re-sign first: signing takes a third as long as
        // verifying.
        boolean byMember =
                MessageDigest.isEqual(signer.sign(inner), signature) || Ed25519.verify(signingKey, inner, signature);
        return byMember ? SealedBox.open(inner, boxKey, boxSecret) : null;
    }
}
