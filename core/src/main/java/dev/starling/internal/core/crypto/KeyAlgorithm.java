package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.jspecify.annotations.Nullable;

/**
 * The algorithms of keys in a SubjectPublicKeyInfo or in PKCS #8 (RFC 8410 §3, RFC 3279 §2.3.1, RFC 5480 §2.1.1). BouncyCastle's tables of
 * object identifiers are not used, because each creates hundreds of them when a command starts.
 */
@SuppressWarnings("ImmutableEnumChecker") // An AlgorithmIdentifier is immutable, but not annotated so.
enum KeyAlgorithm {
    ED25519("1.3.101.112", null),
    RSA("1.2.840.113549.1.1.1", DERNull.INSTANCE),
    P256("1.2.840.10045.3.1.7"),
    P384("1.3.132.0.34"),
    P521("1.3.132.0.35");

    /** The identifier of ecPublicKey, whose parameter names the curve. */
    static final String EC = "1.2.840.10045.2.1";

    final AlgorithmIdentifier identifier;

    KeyAlgorithm(String curve) {
        this(EC, new ASN1ObjectIdentifier(curve));
    }

    KeyAlgorithm(String oid, @Nullable ASN1Encodable parameters) {
        identifier = new AlgorithmIdentifier(new ASN1ObjectIdentifier(oid), parameters);
    }

    SubjectPublicKeyInfo wrap(Bytes key) {
        return new SubjectPublicKeyInfo(identifier, key.toArray());
    }

    /**
     * Returns the key in a SubjectPublicKeyInfo, or null if it has another algorithm.
     *
     * @throws IllegalArgumentException if the structure is malformed
     */
    byte @Nullable [] unwrap(ASN1Encodable info) {
        ASN1Encodable[] fields = Der.fields(info, 2);
        return identifier.equals(fields[0]) ? Der.bits(fields[1]) : null;
    }
}
