package dev.starling.srp.group;

import dev.starling.core.Bytes;
import dev.starling.identity.Ed25519;
import dev.starling.identity.Identity;
import dev.starling.identity.SealedBox;
import dev.starling.identity.X25519;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The encryption of one group (docs/protocol/srp.md §12): a sealed box to the group's own key, signed by that key,
 * in another such box. It proves membership, not authorship: every member holds the one key.
 */
public final class GroupCipher {
    /** How many bytes sealing adds: two boxes and a signature. */
    public static final int OVERHEAD = 2 * SealedBox.OVERHEAD + 64;

    private static final int SIGNATURE_BYTES = 64;

    private final Identity signer;
    private final byte[] signingKey;
    private final byte[] boxSecret;
    private final byte[] boxKey;

    /**
     * Derives the group's other keys, which takes a while.
     *
     * @param sharedKey what its members have in common: the seed of its Ed25519 key
     * @param publicKey that key's public half, its id
     */
    public GroupCipher(Bytes sharedKey, Bytes publicKey) {
        signer = Identity.ofSeed(sharedKey);
        signingKey = publicKey.shared();
        boxSecret = X25519.fromEd25519Seed(sharedKey.shared());
        boxKey = X25519.publicKey(boxSecret);
    }

    /** {@code plain} for the members of the group; draws two ephemeral keys from {@code random}, the inner one first. */
    public byte[] seal(byte[] plain, RandomGenerator random) {
        byte[] inner = SealedBox.seal(plain, boxKey, random);
        byte[] signature = signer.sign(inner);
        byte[] signed = Arrays.copyOf(signature, SIGNATURE_BYTES + inner.length);
        System.arraycopy(inner, 0, signed, SIGNATURE_BYTES, inner.length);
        return SealedBox.seal(signed, boxKey, random);
    }

    /** What was sealed; null when it was not for this group, not by a member, or was altered. */
    public byte @Nullable [] open(byte[] sealed) {
        byte[] signed = SealedBox.open(sealed, boxKey, boxSecret);
        if (signed == null || signed.length <= SIGNATURE_BYTES) {
            return null;
        }
        byte[] signature = Arrays.copyOf(signed, SIGNATURE_BYTES);
        byte[] inner = Arrays.copyOfRange(signed, SIGNATURE_BYTES, signed.length);
        // Every member has the key, and Ed25519 signs alike each time: making the signature takes a third of checking
        // it.
        boolean byMember =
                MessageDigest.isEqual(signer.sign(inner), signature) || Ed25519.verify(signingKey, inner, signature);
        return byMember ? SealedBox.open(inner, boxKey, boxSecret) : null;
    }
}
