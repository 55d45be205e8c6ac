package dev.starling.node.fleet;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.AesGcm;
import dev.starling.internal.core.crypto.Hashes;
import java.util.Optional;

/**
 * A fleet's signed lists, encrypted for a seed that must not read them. The key derives from the public fleet key, which only members know,
 * and from a salt. The salt is a keyed hash of the plaintext, so that each key encrypts one message.
 */
public final class SealedState {
    private static final int SALT_BYTES = 16;
    private static final byte[] DOMAIN = Bytes.utf8("starling-fleet-notice:").toArray();

    private SealedState() {}

    public static Bytes seal(Membership state) {
        byte[] plain = state.withoutConfirmations().encode().toArray();
        byte[] sealed = new byte[SALT_BYTES + plain.length + AesGcm.TAG_BYTES];
        System.arraycopy(Hashes.hmacSha256(state.fleet().toArray(), DOMAIN, plain), 0, sealed, 0, SALT_BYTES);
        cipher(state.fleet(), sealed).seal(0, DOMAIN, 0, DOMAIN.length, plain, 0, plain.length, sealed, SALT_BYTES);
        return Bytes.wrap(sealed);
    }

    /** Returns the verified state, or empty if the notice is not one of this fleet. */
    public static Optional<Membership> open(Bytes fleet, Bytes notice) {
        byte[] sealed = notice.toArray();
        if (sealed.length < SALT_BYTES + AesGcm.TAG_BYTES) {
            return Optional.empty();
        }
        byte[] plain = new byte[sealed.length - SALT_BYTES - AesGcm.TAG_BYTES];
        int length = sealed.length - SALT_BYTES;
        if (cipher(fleet, sealed).open(0, DOMAIN, 0, DOMAIN.length, sealed, SALT_BYTES, length, plain, 0) < 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(Membership.decode(Bytes.wrap(plain)))
                    .filter(state -> state.fleet().equals(fleet))
                    .map(Membership::verified);
        } catch (IllegalArgumentException forged) {
            return Optional.empty();
        }
    }

    private static AesGcm cipher(Bytes fleet, byte[] sealed) {
        byte[] info = Bytes.concat(Bytes.wrap(DOMAIN), Bytes.of(sealed, 0, SALT_BYTES))
                .toArray();
        return new AesGcm(Hashes.hkdfSha256(fleet.toArray(), info, AesGcm.KEY_BYTES), new byte[AesGcm.IV_BYTES]);
    }
}
