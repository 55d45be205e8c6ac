package dev.starling.internal.webrtc.dtls;

import dev.starling.internal.core.crypto.P256;
import dev.starling.internal.core.crypto.X25519;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** An ephemeral ECDHE key on one of the supported groups (RFC 8422). */
final class KeyShare {
    static final int GROUP_X25519 = 29;
    static final int GROUP_P256 = 23;
    /** The supported groups, in order of preference. */
    static final List<Integer> GROUPS = List.of(GROUP_X25519, GROUP_P256);

    private final @Nullable P256 p256;
    private final byte[] secret = new byte[X25519.KEY_BYTES];

    KeyShare(int group, RandomGenerator random) {
        p256 = group == GROUP_P256 ? P256.generate(random) : null;
        random.nextBytes(secret);
    }

    byte[] publicKey() {
        return p256 == null ? X25519.publicKey(secret) : p256.point().toArray();
    }

    /** Returns the premaster secret. */
    byte[] agree(byte[] remote) throws DtlsException {
        byte[] shared = new byte[X25519.KEY_BYTES];
        if (p256 != null) {
            shared = p256.agree(remote);
        } else if (remote.length != X25519.KEY_BYTES || !X25519.agree(secret, remote, shared)) {
            shared = null;
        }
        if (shared == null) {
            throw new DtlsException(
                    DtlsException.ILLEGAL_PARAMETER, "dtls-bad-key-share", "the remote ECDHE key is not a valid point");
        }
        return shared;
    }
}
