package dev.starling.internal.srp.group;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.SecretBox;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The encryption of a strict group (docs/protocol/srp.md §19): a secret box that contains the author's key, the
 * author's signature and the message. The signature covers the group, the box's nonce and the whole message, so another
 * member can neither alter the message nor re-encrypt it as a new one. Non-members see neither the author nor the
 * event.
 */
public final class StrictGroupCipher {
    private static final int KEY_BYTES = 32;
    private static final int SIGNATURE_BYTES = 64;
    private static final int SIGNED_AT = KEY_BYTES + SIGNATURE_BYTES;
    private static final int PAYLOAD_AT = SIGNED_AT + 1 + Long.BYTES + Integer.BYTES + 2 * KEY_BYTES;

    /** The number of bytes that encryption adds. */
    public static final int OVERHEAD = SecretBox.OVERHEAD + PAYLOAD_AT;

    /** The use for which a message was signed, so that it cannot be replayed as another. Its position is the wire value. */
    public enum Kind {
        PUBLICATION,
        UNICAST,
        QUERY,
        RESPONSE
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    /**
     * The signed content of a message.
     *
     * @param expiresMs its expiry time in milliseconds since 1970
     * @param lifetimeMs the time from its creation to its expiry
     * @param eventHash the event hash of 32 bytes, all zero if there is no event
     * @param about the id of the preceding message, of the recipient of a unicast, or of the query; 32 bytes, all zero
     *     if there is no such id
     */
    public record Content(Kind kind, long expiresMs, int lifetimeMs, Bytes eventHash, Bytes about, Bytes payload) {}

    /**
     * A message with its verified author.
     *
     * @param nonce the value that distinguishes it from the author's other messages
     */
    public record SignedContent(Bytes author, Bytes nonce, Content content) {}

    private final Bytes purpose;
    private final SecretBox box;

    /** Creates the cipher for a group. */
    public StrictGroupCipher(Bytes sharedKey, GroupId group) {
        purpose = Bytes.concat(Bytes.utf8("starling srp letter"), group.clusterId(), group.subclusterId());
        box = new SecretBox(Hashes.hkdfSha256(sharedKey.backingArray(), purpose.backingArray(), SecretBox.KEY_BYTES));
    }

    public Bytes seal(Identity author, Content content, RandomGenerator random) {
        byte[] nonce = new byte[SecretBox.NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] plain = new byte[PAYLOAD_AT + content.payload().length()];
        ByteBuffer.wrap(plain)
                .put(author.publicKey().backingArray())
                .position(SIGNED_AT)
                .put((byte) KINDS.indexOf(content.kind()))
                .putLong(content.expiresMs())
                .putInt(content.lifetimeMs())
                .put(Arrays.copyOf(content.eventHash().backingArray(), KEY_BYTES))
                .put(Arrays.copyOf(content.about().backingArray(), KEY_BYTES))
                .put(content.payload().backingArray());
        System.arraycopy(author.sign(digest(nonce, plain)), 0, plain, KEY_BYTES, SIGNATURE_BYTES);
        return Bytes.wrap(box.seal(nonce, plain));
    }

    private byte[] digest(byte[] nonce, byte[] plain) {
        byte[] hash = Hashes.sha256(nonce, Arrays.copyOfRange(plain, SIGNED_AT, plain.length));
        return Bytes.concat(purpose, Bytes.wrap(hash)).backingArray();
    }

    /**
     * Returns the replay key of a message, which is its author and nonce, without verifying the signature. Returns null
     * if the message is not of this group.
     */
    public @Nullable Bytes replayKey(Bytes sealed) {
        byte[] plain = box.open(sealed.backingArray());
        return plain == null || plain.length < PAYLOAD_AT ? null : replayKey(Bytes.of(plain, 0, KEY_BYTES), sealed);
    }

    /** Returns the replay key of a message whose author is known. */
    public static Bytes replayKey(Bytes author, Bytes sealed) {
        return Bytes.concat(author, sealed.slice(0, SecretBox.NONCE_BYTES));
    }

    /** Decrypts and verifies a message. Returns null if it is not of this group and kind, or its signature is invalid. */
    public @Nullable SignedContent open(Kind kind, Bytes sealed) {
        byte[] plain = box.open(sealed.backingArray());
        if (plain == null || plain.length < PAYLOAD_AT || plain[SIGNED_AT] != KINDS.indexOf(kind)) {
            return null;
        }
        Bytes all = Bytes.wrap(plain);
        Bytes author = all.slice(0, KEY_BYTES);
        Bytes nonce = sealed.slice(0, SecretBox.NONCE_BYTES);
        byte[] signature = Arrays.copyOfRange(plain, KEY_BYTES, SIGNED_AT);
        if (!Ed25519.verify(author.backingArray(), digest(nonce.backingArray(), plain), signature)) {
            return null;
        }
        int aboutAt = PAYLOAD_AT - KEY_BYTES;
        Content content = new Content(
                kind,
                ByteBuffer.wrap(plain).getLong(SIGNED_AT + 1),
                ByteBuffer.wrap(plain).getInt(SIGNED_AT + 1 + Long.BYTES),
                all.slice(aboutAt - KEY_BYTES, aboutAt),
                all.slice(aboutAt, PAYLOAD_AT),
                all.slice(PAYLOAD_AT, plain.length));
        return new SignedContent(author, nonce, content);
    }
}
