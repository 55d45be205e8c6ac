package dev.starling.dtls;

import dev.starling.core.Bytes;
import dev.starling.identity.KeyType;
import dev.starling.identity.PublicKey;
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
        StructReader fields = enter(enter(new StructReader(certificate)));
        boolean versioned = fields.hasMore() && (certificate[fields.position()] & 0xff) == VERSION_TAG;
        for (int i = versioned ? -1 : 0; i < FIELDS_BEFORE_KEY; i++) {
            enter(fields);
        }
        int keyAt = fields.position();
        StructReader algorithm = enter(enter(fields));
        int oidAt = algorithm.position();
        enter(algorithm);
        Bytes oid = Bytes.of(certificate, oidAt, algorithm.position() - oidAt);
        boolean ecdsa = oid.equals(EC_OID);
        if (!ecdsa && !oid.equals(RSA_OID)) {
            throw unsupported("its algorithm is " + oid.hex());
        }
        Bytes info = Bytes.of(certificate, keyAt, fields.position() - keyAt);
        try {
            return new RemoteKey(
                    new PublicKey(ecdsa ? KeyType.ECDSA : KeyType.RSA, info), ecdsa ? ECDSA_SHA256 : RSA_PKCS1_SHA256);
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

    /** Returns the content of the next DER element. */
    private static StructReader enter(StructReader in) throws DtlsException {
        in.number(1);
        int length = in.number(1);
        if (length == 0x80 || length > 0x83) {
            throw DtlsException.malformed("the remote certificate is not in DER");
        }
        return in.slice(length < 0x80 ? length : in.number(length & 0x7f));
    }

    /** Reads the digitally-signed structure that ends a message (RFC 5246 §4.7), and verifies it. */
    void verify(StructReader in, byte[] signed) throws DtlsException {
        int used = in.number(2);
        byte[] signature = in.vector(2).rest();
        in.finish();
        if (used != scheme) {
            throw DtlsException.unsupported("the remote peer signs with the scheme 0x" + Integer.toHexString(used)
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
