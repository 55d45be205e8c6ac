package dev.starling.peer.srp;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.identity.Identity;
import dev.starling.identity.SealedBox;
import dev.starling.identity.X25519;
import dev.starling.srp.ClusterKeys;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;

/** The message by which a strict group goes on with other keys (docs/protocol/srp.md §19): the next keys, sealed for each member who stays. */
final class Rotation {
    static final String EVENT = "starling/rotation";

    private static final int MEMBERS_MAX = 10_000;
    private static final int KEY_BYTES = 32;
    /** The beginning of a member's key, by which it finds its box without trying all. */
    private static final int HINT_BYTES = 8;

    private static final int ENTRY_BYTES = HINT_BYTES + SealedBox.OVERHEAD + KEY_BYTES;

    /** A member could name the reader in every entry, and each takes an agreement. */
    private static final int TRIES_MAX = 4;

    private Rotation() {}

    static byte[] write(ClusterKeys next, Collection<Bytes> members) {
        if (members.size() > MEMBERS_MAX) {
            throw new IllegalArgumentException("keys are told to " + MEMBERS_MAX + " members at once, not "
                    + members.size() + "; tell them in parts");
        }
        ByteBuffer out = ByteBuffer.allocate(KEY_BYTES + members.size() * ENTRY_BYTES)
                .put(next.clusterId().shared());
        for (Bytes member : members) {
            byte[] boxKey = boxKey(member);
            // Known to nobody who does not know what the box holds.
            byte[] ephemeral = Hashes.hmacSha256(next.sharedKey().shared(), member.shared());
            out.put(member.shared(), 0, HINT_BYTES)
                    .put(SealedBox.seal(next.sharedKey().shared(), boxKey, ephemeral));
        }
        return out.array();
    }

    /** @throws IllegalArgumentException for what cannot be a member's key */
    static byte[] boxKey(Bytes member) {
        byte[] boxKey = member.length() == KEY_BYTES ? X25519.fromEd25519Public(member.shared()) : null;
        if (boxKey == null) {
            throw new IllegalArgumentException(
                    member + " is no Ed25519 key; take Message.signer() or Identity.publicKey()");
        }
        return boxKey;
    }

    /** Empty for who is left out. */
    static Optional<ClusterKeys> read(Bytes message, Identity reader) {
        Bytes hint = reader.publicKey().slice(0, HINT_BYTES);
        byte[] secret = X25519.fromEd25519Seed(reader.seed().shared());
        int tries = 0;
        for (int at = KEY_BYTES; at + ENTRY_BYTES <= message.length() && tries < TRIES_MAX; at += ENTRY_BYTES) {
            if (message.slice(at, at + HINT_BYTES).equals(hint)) {
                tries++;
                byte[] box = message.slice(at + HINT_BYTES, at + ENTRY_BYTES).shared();
                byte[] key = SealedBox.open(box, X25519.publicKey(secret), secret);
                if (key != null) {
                    return Optional.of(ClusterKeys.of(message.slice(0, KEY_BYTES), Bytes.wrap(key))
                            .strict());
                }
            }
        }
        return Optional.empty();
    }
}
