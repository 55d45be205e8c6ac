package dev.starling.identity;

import dev.starling.core.Bytes;

/**
 * The PKCS #8 codec for Ed25519 keys: {@code OneAsymmetricKey} of RFC 5958 §2 with the algorithm of RFC 8410 §3 and §7.
 */
final class Pkcs8 {
    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int ATTRIBUTES = 0xa0;
    private static final int PUBLIC_KEY = 0x81;
    private static final int PUBLIC_KEY_EXPLICIT = 0xa1;
    private static final int BIT_STRING = 0x03;
    private static final Bytes ED25519 = Bytes.fromHex("06032b6570"); // 1.3.101.112
    private static final Bytes PREFIX = Bytes.fromHex("302e020100300506032b657004220420");

    private final byte[] in;
    private int at;

    private Pkcs8(byte[] in) {
        this.in = in;
    }

    /** Returns whether the content is binary DER, recognised as a SEQUENCE that starts with a version number. */
    static boolean isBinary(byte[] content) {
        for (int at = 2; at <= 4 && at + 2 < content.length; at++) {
            if (content[0] == SEQUENCE && content[at] == INTEGER && content[at + 1] == 1) {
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
        Pkcs8 outer = new Pkcs8(der.backingArray());
        Pkcs8 fields = new Pkcs8(outer.next(SEQUENCE).toArray());
        outer.requireEnd();
        Bytes version = fields.next(INTEGER);
        if (version.length() != 1 || version.at(0) < 0 || version.at(0) > 1) {
            throw malformed();
        }
        if (!fields.next(SEQUENCE).equals(ED25519)) {
            throw new IllegalArgumentException(
                    "the key's algorithm is not Ed25519; a Starling peer has an Ed25519 key");
        }
        Pkcs8 inner = new Pkcs8(fields.next(OCTET_STRING).toArray());
        Identity identity = Identity.ofSeed(inner.next(OCTET_STRING));
        inner.requireEnd();
        if (fields.isNext(ATTRIBUTES)) {
            fields.next(ATTRIBUTES);
        }
        boolean explicit = fields.isNext(PUBLIC_KEY_EXPLICIT);
        if (explicit || fields.isNext(PUBLIC_KEY)) {
            // The field is a BIT STRING: the number of unused bits, then the key. Older versions of ring wrap it in an
            // explicit tag.
            Bytes bits = explicit
                    ? new Pkcs8(fields.next(PUBLIC_KEY_EXPLICIT).toArray()).next(BIT_STRING)
                    : fields.next(PUBLIC_KEY);
            if (bits.length() != 33 || bits.at(0) != 0) {
                throw malformed();
            }
            PrivateKeyProtobuf.requireMatchingPublicKey(identity, bits.slice(1, 33));
        }
        fields.requireEnd();
        return identity;
    }

    private boolean isNext(int tag) {
        return at < in.length && (in[at] & 0xff) == tag;
    }

    /**
     * Reads the content of the next element, which must have the given tag. Length fields of up to three bytes suffice
     * for all keys, including RSA.
     */
    private Bytes next(int tag) {
        if (!isNext(tag) || in.length - at < 2) {
            throw malformed();
        }
        int length = in[at + 1] & 0xff;
        int start = at + 2;
        if (length == 0x81 && start < in.length && in[start] < 0) {
            length = in[start++] & 0xff;
        } else if (length == 0x82 && start + 1 < in.length && in[start] != 0) {
            length = (in[start] & 0xff) << 8 | (in[start + 1] & 0xff);
            start += 2;
        } else if (length > 0x7f) {
            throw malformed();
        }
        if (length > in.length - start) {
            throw malformed();
        }
        at = start + length;
        return Bytes.of(in, start, length);
    }

    private void requireEnd() {
        if (at != in.length) {
            throw malformed();
        }
    }

    private static IllegalArgumentException malformed() {
        return new IllegalArgumentException("not a PKCS #8 secret key: it is damaged, or not an Ed25519 key");
    }
}
