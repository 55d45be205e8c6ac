package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.SealedBox;
import dev.starling.internal.core.crypto.X25519;
import dev.starling.peer.GroupKeys;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;

/**
 * The codec for the key rotation message of a strict group (docs/protocol/srp.md §19). The message contains the next
 * keys, encrypted separately for each remaining member.
 */
final class KeyRotationCodec {
    static final String EVENT = "starling/rotation";

    private static final int MEMBERS_MAX = 10_000;
    private static final int KEY_BYTES = 32;
    /** The length of the public key prefix by which a member finds its box without trying all of them. */
    private static final int HINT_BYTES = 8;

    private static final int ENTRY_BYTES = HINT_BYTES + SealedBox.OVERHEAD + KEY_BYTES;

    /**
     * Limits the decryption attempts, because a malicious sender could address every entry to the reader and each
     * attempt costs a key agreement.
     */
    private static final int TRIES_MAX = 4;

    private KeyRotationCodec() {}

    static byte[] write(GroupKeys next, Collection<Bytes> members) {
        if (members.size() > MEMBERS_MAX) {
            throw new IllegalArgumentException("a rotation can address at most " + MEMBERS_MAX + " members, not "
                    + members.size() + "; rotate in batches");
        }
        ByteBuffer out = ByteBuffer.allocate(KEY_BYTES + members.size() * ENTRY_BYTES)
                .put(next.clusterId().backingArray());
        for (Bytes member : members) {
            byte[] boxKey = boxKey(member);
            // The ephemeral key can be derived only from the secret that the box contains.
            byte[] ephemeral = Hashes.hmacSha256(next.sharedKey().backingArray(), member.backingArray());
            out.put(member.backingArray(), 0, HINT_BYTES)
                    .put(SealedBox.seal(next.sharedKey().backingArray(), boxKey, ephemeral));
        }
        return out.array();
    }

    /**
     * Converts a member's Ed25519 key to X25519.
     *
     * @throws IllegalArgumentException if it is not a valid key
     */
    static byte[] boxKey(Bytes member) {
        byte[] boxKey = member.length() == KEY_BYTES ? X25519.fromEd25519Public(member.backingArray()) : null;
        if (boxKey == null) {
            throw new IllegalArgumentException(
                    member + " is not an Ed25519 public key; use Message.signer() or Identity.publicKey()");
        }
        return boxKey;
    }

    /** Decrypts the next keys, or returns empty if the reader is excluded. */
    static Optional<GroupKeys> read(Bytes message, Identity reader) {
        Bytes hint = reader.publicKey().slice(0, HINT_BYTES);
        byte[] secret = X25519.fromEd25519Seed(reader.seed().backingArray());
        int tries = 0;
        for (int at = KEY_BYTES; at + ENTRY_BYTES <= message.length() && tries < TRIES_MAX; at += ENTRY_BYTES) {
            if (message.slice(at, at + HINT_BYTES).equals(hint)) {
                tries++;
                byte[] box = message.slice(at + HINT_BYTES, at + ENTRY_BYTES).backingArray();
                byte[] key = SealedBox.open(box, X25519.publicKey(secret), secret);
                if (key != null) {
                    return Optional.of(GroupKeys.of(message.slice(0, KEY_BYTES), Bytes.wrap(key)));
                }
            }
        }
        return Optional.empty();
    }
}
