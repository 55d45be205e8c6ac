package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import java.util.function.Supplier;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;

/** The PKCS #8 codec for secret keys: {@code OneAsymmetricKey} of RFC 5958 §2, with Ed25519 as in RFC 8410 §7. */
final class Pkcs8 {
    private Pkcs8() {}

    /** Returns whether the content is binary DER, recognised as a SEQUENCE that starts with a version number. */
    static boolean isBinary(byte[] content) {
        for (int at = 2; at <= 4 && at + 2 < content.length; at++) {
            if (content[0] == (BERTags.CONSTRUCTED | BERTags.SEQUENCE)
                    && content[at] == BERTags.INTEGER
                    && content[at + 1] == 1) {
                return true;
            }
        }
        return false;
    }

    static Bytes encode(Identity identity) {
        return wrap(
                KeyAlgorithm.ED25519.identifier,
                new DEROctetString(identity.seed().toArray()));
    }

    /** Encodes a key in version 1, which omits the public key. */
    static Bytes wrap(AlgorithmIdentifier algorithm, ASN1Encodable key) {
        return Bytes.wrap(Der.encode(Der.sequence(new ASN1Integer(0), algorithm, new DEROctetString(Der.encode(key)))));
    }

    static Identity decode(Bytes der) {
        PrivateKeyInfo info = parse(() -> PrivateKeyInfo.getInstance(Der.parse(der.backingArray())));
        if (!info.getPrivateKeyAlgorithm().equals(KeyAlgorithm.ED25519.identifier)) {
            throw new IllegalArgumentException(
                    "the key's algorithm is not Ed25519; a Starling peer has an Ed25519 key");
        }
        ASN1OctetString seed = parse(() ->
                Der.as(ASN1OctetString.class, Der.parse(info.getPrivateKey().getOctets())));
        Identity identity = Identity.ofSeed(Bytes.wrap(seed.getOctets()));
        if (info.hasPublicKey()) {
            PrivateKeyProtobuf.requireMatchingPublicKey(
                    identity, Bytes.wrap(parse(() -> Der.bits(info.getPublicKeyData()))));
        }
        return identity;
    }

    /**
     * Runs a step of the parser, whose exceptions have several types. Their details do not help the owner of a key file, so they appear
     * only in the cause.
     */
    private static <T> T parse(Supplier<T> step) {
        try {
            return step.get();
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("not a PKCS #8 secret key: it is damaged, or not an Ed25519 key", e);
        }
    }
}
