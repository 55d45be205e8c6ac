package dev.starling.internal.webrtc.dtls;

import dev.starling.core.Bytes;
import dev.starling.identity.KeyType;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.util.DerReader;
import java.util.List;

/** The public key in the remote peer's certificate. The rest of the certificate has no meaning in WebRTC. */
record RemoteKey(PublicKey key, int scheme) {
    static final int ECDSA_SHA256 = 0x0403;
    static final int RSA_PKCS1_SHA256 = 0x0401;
    /** The signature schemes that {@link #verify} accepts. */
    static final List<Integer> SCHEMES = List.of(ECDSA_SHA256, RSA_PKCS1_SHA256);

    private static final int VERSION_TAG = 0xa0;
    /** The serial number, the algorithm, the issuer, the validity and the subject (RFC 5280 §4.1). */
    private static final int FIELDS_BEFORE_KEY = 5;

    private static final Bytes EC_OID = Bytes.fromHex("06072a8648ce3d0201");
    private static final Bytes RSA_OID = Bytes.fromHex("06092a864886f70d010101");

    static RemoteKey of(byte[] certificate) throws DtlsException {
        byte[] info;
        Bytes oid;
        try {
            info = subjectPublicKeyInfo(certificate);
            DerReader algorithm = enter(enter(reader(info)));
            oid = Bytes.wrap(algorithm.element(algorithm.nextTag()));
        } catch (IllegalArgumentException e) {
            throw new DtlsException(
                    DtlsException.BAD_CERTIFICATE,
                    "dtls-malformed",
                    "the remote certificate is not in DER: " + e.getMessage());
        }
        boolean ecdsa = oid.equals(EC_OID);
        if (!ecdsa && !oid.equals(RSA_OID)) {
            throw unsupported("its algorithm is " + oid.hex());
        }
        try {
            return new RemoteKey(
                    new PublicKey(ecdsa ? KeyType.ECDSA : KeyType.RSA, Bytes.wrap(info)),
                    ecdsa ? ECDSA_SHA256 : RSA_PKCS1_SHA256);
        } catch (IllegalArgumentException e) {
            throw unsupported(String.valueOf(e.getMessage()));
        }
    }

    private static DtlsException unsupported(String reason) {
        return new DtlsException(
                DtlsException.UNSUPPORTED_CERTIFICATE,
                "dtls-unsupported",
                "the key of the remote certificate is not a usable ECDSA or RSA key: " + reason);
    }

    private static byte[] subjectPublicKeyInfo(byte[] certificate) {
        DerReader fields = enter(enter(reader(certificate)));
        for (int i = fields.isNext(VERSION_TAG) ? -1 : 0; i < FIELDS_BEFORE_KEY; i++) {
            enter(fields);
        }
        return fields.element(fields.nextTag());
    }

    /** A fingerprint authenticates the certificate's bytes, so their encoding need not be unique. */
    private static DerReader reader(byte[] der) {
        return DerReader.withPaddedLengths(der, DerReader.LENGTH_BYTES_MAX);
    }

    /** Returns the content of the next element, whatever its tag. */
    private static DerReader enter(DerReader in) {
        return in.enter(in.nextTag());
    }

    /** Reads the digitally-signed structure that ends a message (RFC 5246 §4.7), and verifies it. */
    void verify(StructReader in, byte[] signed) throws DtlsException {
        int used = in.number(2);
        byte[] signature = in.vector(2).rest();
        in.finish();
        if (used != scheme) {
            throw DtlsException.illegal("the remote peer signs with the scheme 0x" + Integer.toHexString(used)
                    + ", but only ECDSA and RSA PKCS #1 with SHA-256 are supported");
        }
        if (!key.verify(signed, signature)) {
            throw new DtlsException(
                    DtlsException.DECRYPT_ERROR,
                    "dtls-bad-signature",
                    "the handshake is not signed by the key of the remote certificate");
        }
    }
}
