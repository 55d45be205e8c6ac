package dev.starling.reach;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The message of {@link DuplicateIdentities}. The signature keeps a witness from inventing a second process.
 *
 * @param instance the random id of a process
 * @param signature that process's signature of its own id and the id in the request that it responds to
 */
record InstanceClaim(Bytes instance, Bytes signature) {
    static final int INSTANCE_BYTES = 16;
    private static final int SIGNATURE_BYTES = 64;
    static final int BYTES = INSTANCE_BYTES + SIGNATURE_BYTES;

    /** The first request, which has nothing to pass on. */
    static final InstanceClaim NONE = decode(Bytes.wrap(new byte[BYTES]));

    static InstanceClaim signed(Bytes own, Bytes other, Identity identity) {
        return new InstanceClaim(own, Bytes.wrap(identity.sign(signedBytes(own, other))));
    }

    private static byte[] signedBytes(Bytes signer, Bytes other) {
        byte[] domain = Bytes.utf8("starling-instance:").toArray();
        return ByteBuffer.allocate(domain.length + 2 * INSTANCE_BYTES)
                .put(domain)
                .put(signer.toArray())
                .put(other.toArray())
                .array();
    }

    /** Returns whether another process with this identity has signed this claim since it learned of the given process. */
    boolean provesOtherThan(Bytes own, Identity identity) {
        return !equals(NONE)
                && !instance.equals(own)
                && PublicKey.ed25519(identity.publicKey()).verify(signedBytes(instance, own), signature.toArray());
    }

    Bytes encode() {
        return Bytes.wrap(ByteBuffer.allocate(BYTES)
                .put(instance.toArray())
                .put(signature.toArray())
                .array());
    }

    /** @throws IllegalArgumentException if the message has another length */
    static InstanceClaim decode(Bytes message) {
        if (message.length() != BYTES) {
            throw new IllegalArgumentException("an instance claim has " + BYTES + " bytes, not " + message.length());
        }
        byte[] all = message.toArray();
        return new InstanceClaim(
                Bytes.wrap(Arrays.copyOf(all, INSTANCE_BYTES)),
                Bytes.wrap(Arrays.copyOfRange(all, INSTANCE_BYTES, BYTES)));
    }
}
