package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.util.DerReader;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The PKCS #8 codec for Ed25519 keys: {@code OneAsymmetricKey} of RFC 5958 §2 with the algorithm of RFC 8410 §3 and §7.
 */
final class Pkcs8 {
    /** The size of a SEQUENCE whose length has two bytes, which suffices for all keys, including RSA. */
    private static final int BYTES_MAX = 4 + 0xffff;

    private static final int ATTRIBUTES = 0xa0;
    private static final int PUBLIC_KEY = 0x81;
    private static final int PUBLIC_KEY_EXPLICIT = 0xa1;
    private static final Bytes ED25519 = Bytes.fromHex("06032b6570"); // 1.3.101.112
    private static final Bytes PREFIX = Bytes.fromHex("302e020100300506032b657004220420");

    private Pkcs8() {}

    /** Returns whether the content is binary DER, recognised as a SEQUENCE that starts with a version number. */
    static boolean isBinary(byte[] content) {
        for (int at = 2; at <= 4 && at + 2 < content.length; at++) {
            if (content[0] == DerReader.SEQUENCE && content[at] == DerReader.INTEGER && content[at + 1] == 1) {
                return true;
            }
        }
        return false;
    }

    /** Encodes a key in version 1, which omits the public key. */
    static Bytes encode(Identity identity) {
        return Bytes.concat(PREFIX, identity.seed());
    }

    static Identity decode(Bytes der) {
        DerReader fields = parse(() -> enterKey(der));
        if (!Bytes.wrap(parse(() -> fields.content(DerReader.SEQUENCE))).equals(ED25519)) {
            throw new IllegalArgumentException(
                    "the key's algorithm is not Ed25519; a Starling peer has an Ed25519 key");
        }
        Keys keys = parse(() -> keys(fields));
        Identity identity = Identity.ofSeed(keys.seed());
        if (keys.publicKey() != null) {
            PrivateKeyProtobuf.requireMatchingPublicKey(identity, keys.publicKey());
        }
        return identity;
    }

    private record Keys(Bytes seed, @Nullable Bytes publicKey) {}

    /** Returns a reader for the fields after the version. */
    private static DerReader enterKey(Bytes der) {
        DerReader whole = DerReader.of(der.backingArray());
        DerReader fields = whole.enter(DerReader.SEQUENCE);
        whole.finish();
        if (der.length() > BYTES_MAX || fields.unsignedInteger().bitLength() > 1) {
            throw new IllegalArgumentException("the key is too long, or has an unknown version");
        }
        return fields;
    }

    /** Reads the fields after the algorithm. */
    private static Keys keys(DerReader fields) {
        DerReader privateKey = fields.enter(DerReader.OCTET_STRING);
        Bytes seed = Bytes.wrap(privateKey.content(DerReader.OCTET_STRING));
        privateKey.finish();
        if (fields.isNext(ATTRIBUTES)) {
            fields.enter(ATTRIBUTES);
        }
        Bytes publicKey = fields.hasMore() ? publicKey(fields) : null;
        fields.finish();
        return new Keys(seed, publicKey);
    }

    private static Bytes publicKey(DerReader fields) {
        // The field is a BIT STRING: the number of unused bits, then the key. Older versions of ring wrap it in an
        // explicit tag.
        byte[] bits = fields.isNext(PUBLIC_KEY_EXPLICIT)
                ? fields.enter(PUBLIC_KEY_EXPLICIT).content(DerReader.BIT_STRING)
                : fields.content(PUBLIC_KEY);
        if (bits.length != 33 || bits[0] != 0) {
            throw new IllegalArgumentException("the public key does not have 32 bytes");
        }
        return Bytes.of(bits, 1, 32);
    }

    /** Runs a step of the parser. Tags and offsets do not help the owner of a key file, so they appear only in the cause. */
    private static <T> T parse(Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not a PKCS #8 secret key: it is damaged, or not an Ed25519 key", e);
        }
    }
}
