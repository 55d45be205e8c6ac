package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.StretchedKeys;
import dev.starling.internal.srp.group.StrictGroupCipher;
import java.text.Normalizer;
import java.util.Objects;

/**
 * The ids and keys of a group (docs/protocol/srp.md §12). Any holder of the shared key can read and write all messages
 * of the group, and there is no forward secrecy. Instances are immutable, and {@link #toString} omits the key.
 *
 * <p>A group is <em>strict</em> unless its keys come from {@link #reference}. In a strict group (§19), all messages,
 * unicasts, queries and responses are encrypted and signed in full by their author, and replays are not delivered. Only
 * Starling peers can be members, but all peers relay its messages.
 */
public final class ClusterKeys {
    private static final int BYTES = 32;

    private final Bytes clusterId;
    private final Bytes sharedKey;
    private final Bytes subclusterId;
    private final boolean strict;

    private ClusterKeys(Bytes clusterId, Bytes sharedKey, boolean strict) {
        if (clusterId.length() != BYTES || sharedKey.length() != BYTES) {
            throw new IllegalArgumentException("the cluster id and the shared key must have 32 bytes each, not "
                    + clusterId.length() + " and " + sharedKey.length());
        }
        this.clusterId = clusterId;
        this.sharedKey = sharedKey;
        this.strict = strict;
        subclusterId = strict
                ? StrictGroupCipher.subclusterId(sharedKey)
                : Bytes.wrap(Ed25519.publicKey(sharedKey.backingArray()));
    }

    /**
     * Derives the keys of a strict group. The secret is salted with the name and stretched, which takes tens of
     * milliseconds the first time. Both ids depend on the secret, so other peers do not learn the name.
     *
     * @param secret any text; a peer that guesses it and the name is a member, so prefer 128 random bits
     * @throws IllegalArgumentException if the secret is empty
     */
    public static ClusterKeys derive(String name, String secret) {
        Bytes sharedKey = StretchedKeys.derive(nfc(nonEmpty(secret)), "starling srp group\n" + nfc(name));
        byte[] label = Bytes.utf8("starling srp cluster").backingArray();
        return of(Bytes.wrap(Hashes.hkdfSha256(sharedKey.backingArray(), label, BYTES)), sharedKey);
    }

    /**
     * Returns the keys of a strict group from its {@link #clusterId} and {@link #sharedKey}, such as those that an
     * application has stored after a key rotation. The key is not stretched, so it must be random or derived.
     *
     * @throws IllegalArgumentException if either does not have 32 bytes
     */
    public static ClusterKeys of(Bytes clusterId, Bytes sharedKey) {
        return new ClusterKeys(clusterId, sharedKey, /* strict= */ true);
    }

    /**
     * Derives the keys of a group that peers of the reference implementation can join. Its format protects less: the
     * secret is neither salted nor stretched, the name's hash, the authors and all queries and responses are visible to
     * other peers, and no message is {@code verified}.
     *
     * @throws IllegalArgumentException if the secret is empty
     */
    public static ClusterKeys reference(String name, String secret) {
        return reference(
                Bytes.wrap(Hashes.sha256(Bytes.utf8(name).backingArray())),
                Bytes.wrap(Hashes.blake2b(BYTES, Bytes.utf8(nonEmpty(secret)).backingArray())));
    }

    /**
     * Returns the keys of a group in the reference implementation's format. See {@link #reference(String, String)}.
     *
     * @throws IllegalArgumentException if the id or the key does not have 32 bytes
     */
    public static ClusterKeys reference(Bytes clusterId, Bytes sharedKey) {
        return new ClusterKeys(clusterId, sharedKey, /* strict= */ false);
    }

    private static String nonEmpty(String secret) {
        if (secret.isEmpty()) {
            throw new IllegalArgumentException(
                    "the secret of a group is empty; give one, or use joinOpenGroup to admit all who know the name");
        }
        return secret;
    }

    /** Keyboards and file systems differ in how they compose accented letters. */
    private static String nfc(String text) {
        return Normalizer.normalize(text, Normalizer.Form.NFC);
    }

    /**
     * Returns the keys of the strict group with the same cluster id and shared key. That is this group, unless it has
     * the reference implementation's format.
     */
    public ClusterKeys strict() {
        return strict ? this : of(clusterId, sharedKey);
    }

    /** Returns false if the group has the reference implementation's format. */
    public boolean isStrict() {
        return strict;
    }

    /** Returns the cluster id, which has 32 bytes and is visible on the wire. */
    public Bytes clusterId() {
        return clusterId;
    }

    /**
     * Returns the group's id, which is visible on the wire. In the reference's format it is an Ed25519 public key.
     */
    public Bytes subclusterId() {
        return subclusterId;
    }

    /** Returns the secret key of 32 bytes that all members share. */
    public Bytes sharedKey() {
        return sharedKey;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterKeys that
                && clusterId.equals(that.clusterId)
                && sharedKey.equals(that.sharedKey)
                && strict == that.strict;
    }

    @Override
    public int hashCode() {
        return Objects.hash(clusterId, subclusterId);
    }

    @Override
    public String toString() {
        return "ClusterKeys[cluster " + clusterId + ", subcluster " + subclusterId + "]";
    }
}
