package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import java.text.Normalizer;
import java.util.Objects;

/**
 * The key material of a group (docs/protocol/srp.md §12 and §19), as the state machine uses it. Instances are immutable. Applications see it
 * as {@code GroupKeys}, which documents these methods.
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
                ? expand(sharedKey, "starling srp strict group")
                : Bytes.wrap(Ed25519.publicKey(sharedKey.backingArray()));
    }

    public static ClusterKeys derive(String name, String secret) {
        Bytes sharedKey = StretchedKeys.derive(nfc(nonEmpty(secret)), "starling srp group\n" + nfc(name));
        return of(expand(sharedKey, "starling srp cluster"), sharedKey);
    }

    public static ClusterKeys of(Bytes clusterId, Bytes sharedKey) {
        return new ClusterKeys(clusterId, sharedKey, /* strict= */ true);
    }

    public static ClusterKeys reference(String name, String secret) {
        return reference(
                Bytes.wrap(Hashes.sha256(Bytes.utf8(name).backingArray())),
                Bytes.wrap(Hashes.blake2b(BYTES, Bytes.utf8(nonEmpty(secret)).backingArray())));
    }

    public static ClusterKeys reference(Bytes clusterId, Bytes sharedKey) {
        return new ClusterKeys(clusterId, sharedKey, /* strict= */ false);
    }

    /** Derives an id that cannot be linked to the ids with other labels, or to those of the reference's format. */
    private static Bytes expand(Bytes sharedKey, String label) {
        return Bytes.wrap(
                Hashes.hkdfSha256(sharedKey.backingArray(), Bytes.utf8(label).backingArray(), BYTES));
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

    public ClusterKeys strict() {
        return strict ? this : of(clusterId, sharedKey);
    }

    public boolean isStrict() {
        return strict;
    }

    public Bytes clusterId() {
        return clusterId;
    }

    public Bytes subclusterId() {
        return subclusterId;
    }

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
