package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.jspecify.annotations.Nullable;

/** The public key of a certificate: Ed25519, P-256, P-384, or RSA with 2048 to 8192 bits. */
interface CertificateKey {
    /** Verifies a signature of {@code message}. Returns false if it is malformed or the scheme does not match the key. */
    boolean verify(SignatureScheme scheme, byte[] message, byte[] signature);

    /**
     * Returns the key in a SubjectPublicKeyInfo, or null if its type or size is not accepted.
     *
     * @throws IllegalArgumentException if the structure is malformed
     */
    static @Nullable CertificateKey of(ASN1Encodable info) {
        byte[] ed25519 = KeyAlgorithm.ED25519.unwrap(info);
        if (ed25519 != null && ed25519.length == 32) {
            return (scheme, message, signature) ->
                    scheme == SignatureScheme.ED25519 && Ed25519.verify(ed25519, message, signature);
        }
        Bytes der = Bytes.wrap(Der.encode(info));
        if (KeyAlgorithm.P256.unwrap(info) != null) {
            return ecdsa(Ecdsa.P256.decode(der), SignatureScheme.ECDSA_SECP256R1_SHA256, "SHA-256");
        }
        if (KeyAlgorithm.P384.unwrap(info) != null) {
            return ecdsa(Ecdsa.P384.decode(der), SignatureScheme.ECDSA_SECP384R1_SHA384, "SHA-384");
        }
        return Rsa.accepts(der) ? (scheme, message, signature) -> Rsa.verify(der, scheme, message, signature) : null;
    }

    private static @Nullable CertificateKey ecdsa(
            @Nullable ECPublicKeyParameters key, SignatureScheme only, String hash) {
        return key == null
                ? null
                : (scheme, message, signature) -> scheme == only && Ecdsa.verify(key, hash, message, signature);
    }
}
