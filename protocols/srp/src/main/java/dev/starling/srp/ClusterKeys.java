package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.identity.Ed25519;
import dev.starling.identity.Hashes;
import dev.starling.srp.group.StrictGroupCipher;
import java.util.Objects;

/**
 * The ids and keys of a group (docs/protocol/srp.md §12). Any holder of the shared key can read and write all messages
 * of the group, and there is no forward secrecy. {@link #toString} omits the key.
 */
public final class ClusterKeys {
    private final Bytes clusterId;
    private final Bytes sharedKey;
    private final Bytes subclusterId;
    private final boolean strict;

    private ClusterKeys(Bytes clusterId, Bytes sharedKey, boolean strict) {
        if (clusterId.length() != 32 || sharedKey.length() != 32) {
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
     * Creates the keys from a cluster id and a shared key of 32 bytes each.
     *
     * @throws IllegalArgumentException if either has another length
     */
    public static ClusterKeys of(Bytes clusterId, Bytes sharedKey) {
        return new ClusterKeys(clusterId, sharedKey, /* strict= */ false);
    }

    /**
     * Derives the keys as the reference implementation does: the cluster id is SHA-256(name) and the shared key is
     * BLAKE2b-256(secret), both over UTF-8 text.
     */
    public static ClusterKeys derive(String name, String secret) {
        return of(
                Bytes.wrap(Hashes.sha256(Bytes.utf8(name).backingArray())),
                Bytes.wrap(Hashes.blake2b(32, Bytes.utf8(secret).backingArray())));
    }

    /**
     * Returns the keys of the strict group with the same name and secret (§19), which is distinct from the ordinary
     * group. In a strict group the author signs every byte of a message, and unsigned or replayed messages are not
     * delivered. Only Starling peers can be members, but all peers relay its messages.
     */
    public ClusterKeys strict() {
        return strict ? this : new ClusterKeys(clusterId, sharedKey, /* strict= */ true);
    }

    public boolean isStrict() {
        return strict;
    }

    /** Returns the application's id, which has 32 bytes and is visible on the wire. */
    public Bytes clusterId() {
        return clusterId;
    }

    /**
     * Returns the group's id, which is visible on the wire. For an ordinary group it is the group's Ed25519 public key.
     */
    public Bytes subclusterId() {
        return subclusterId;
    }

    /** Returns the shared secret, which is also the seed of the group's Ed25519 key. */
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
