package dev.starling.peer;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;

/**
 * The ids and keys of a group (docs/protocol/srp.md §12). Any holder of the shared key can read and write all messages
 * of the group, and there is no forward secrecy. Instances are immutable, and {@link #toString} omits the key.
 *
 * <p>A group is <em>strict</em> unless its keys come from {@link #reference}. In a strict group (§19), all messages,
 * unicasts, queries and responses are encrypted and signed in full by their author, and replays are not delivered. Only
 * Starling peers can be members, but all peers relay its messages.
 */
public final class GroupKeys {
    private final ClusterKeys keys;

    private GroupKeys(ClusterKeys keys) {
        this.keys = keys;
    }

    /**
     * Derives the keys of a strict group. The secret is salted with the name and stretched, which takes tens of
     * milliseconds the first time. Both ids depend on the secret, so other peers do not learn the name.
     *
     * @param secret any text; a peer that guesses it and the name is a member, so prefer 128 random bits
     * @throws IllegalArgumentException if the secret is empty
     */
    public static GroupKeys derive(String name, String secret) {
        return new GroupKeys(ClusterKeys.derive(name, secret));
    }

    /**
     * Returns the keys of a strict group from its {@link #clusterId} and {@link #sharedKey}, such as those that an
     * application has stored after a key rotation. The key is not stretched, so it must be random or derived.
     *
     * @throws IllegalArgumentException if either does not have 32 bytes
     */
    public static GroupKeys of(Bytes clusterId, Bytes sharedKey) {
        return new GroupKeys(ClusterKeys.of(clusterId, sharedKey));
    }

    /**
     * Derives the keys of a group that peers of the reference implementation can join. Its format protects less: the
     * secret is neither salted nor stretched, the name's hash, the authors and all queries and responses are visible to
     * other peers, and no message is {@code verified}.
     *
     * @throws IllegalArgumentException if the secret is empty
     */
    public static GroupKeys reference(String name, String secret) {
        return new GroupKeys(ClusterKeys.reference(name, secret));
    }

    /**
     * Returns the keys of a group in the reference implementation's format. See {@link #reference(String, String)}.
     *
     * @throws IllegalArgumentException if the id or the key does not have 32 bytes
     */
    public static GroupKeys reference(Bytes clusterId, Bytes sharedKey) {
        return new GroupKeys(ClusterKeys.reference(clusterId, sharedKey));
    }

    /**
     * Returns the keys of the strict group with the same cluster id and shared key. That is this group, unless it has
     * the reference implementation's format.
     */
    public GroupKeys strict() {
        return isStrict() ? this : new GroupKeys(keys.strict());
    }

    /** Returns false if the group has the reference implementation's format. */
    public boolean isStrict() {
        return keys.isStrict();
    }

    /** Returns the cluster id, which has 32 bytes and is visible on the wire. */
    public Bytes clusterId() {
        return keys.clusterId();
    }

    /**
     * Returns the group's id, which is visible on the wire. In the reference's format it is an Ed25519 public key.
     */
    public Bytes subclusterId() {
        return keys.subclusterId();
    }

    /** Returns the secret key of 32 bytes that all members share. */
    public Bytes sharedKey() {
        return keys.sharedKey();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GroupKeys that && keys.equals(that.keys);
    }

    @Override
    public int hashCode() {
        return keys.hashCode();
    }

    @Override
    public String toString() {
        return "GroupKeys[cluster " + clusterId() + ", subcluster " + subclusterId() + "]";
    }
}
