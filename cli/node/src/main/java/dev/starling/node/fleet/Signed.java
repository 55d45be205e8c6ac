package dev.starling.node.fleet;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;

/** A payload with an Ed25519 signature, which also covers a domain and the fleet's public key. */
record Signed(Bytes payload, Bytes signature) {
    static final int SIGNATURE_BYTES = 64;

    static Signed by(Identity signer, String domain, Bytes fleet, Bytes payload) {
        return new Signed(payload, Bytes.wrap(signer.sign(message(domain, fleet, payload))));
    }

    private static byte[] message(String domain, Bytes fleet, Bytes payload) {
        return Bytes.concat(Bytes.utf8(domain), fleet, payload).toArray();
    }

    void verify(PublicKey signer, String domain, Bytes fleet) {
        if (!signer.verify(message(domain, fleet, payload), signature.toArray())) {
            throw new IllegalArgumentException("a signature is invalid");
        }
    }

    Bytes encode() {
        return Bytes.concat(signature, payload);
    }

    static Signed decode(Bytes encoded) {
        if (encoded.length() < SIGNATURE_BYTES) {
            throw new IllegalArgumentException("a signature is truncated");
        }
        return new Signed(encoded.slice(SIGNATURE_BYTES, encoded.length()), encoded.slice(0, SIGNATURE_BYTES));
    }
}
