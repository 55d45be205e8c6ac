package dev.starling.internal.libp2p.security.handshake;

import dev.starling.core.Env;
import dev.starling.internal.core.crypto.P256;
import dev.starling.internal.core.crypto.X25519;
import dev.starling.internal.core.crypto.simulation.HandshakeSecrets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One side's ephemeral key share (RFC 8446 §4.2.8): X25519, or P-256 for peers that support nothing else. */
public final class TlsKeyShare {
    public static final int X25519_GROUP = 0x001d;
    public static final int P256_GROUP = 0x0017;

    /** The supported groups in order of preference. X25519 is faster. */
    static final List<Integer> GROUPS = List.of(X25519_GROUP, P256_GROUP);

    final int group;
    /** The public key that is sent to the remote peer. */
    final byte[] keyExchange;

    private final byte[] x25519;
    private final @Nullable P256 p256;

    private TlsKeyShare(int group, byte[] keyExchange, byte[] x25519, @Nullable P256 p256) {
        this.group = group;
        this.keyExchange = keyExchange;
        this.x25519 = x25519;
        this.p256 = p256;
    }

    /** Generates a key share. */
    static TlsKeyShare generate(int group, Env<?> env) {
        if (group == P256_GROUP) {
            P256 pair = P256.generate(env.random());
            return new TlsKeyShare(group, pair.point().toArray(), TlsKeySchedule.NO_CONTEXT, pair);
        }
        byte[] secret = HandshakeSecrets.draw(env.random());
        return new TlsKeyShare(group, X25519.publicKey(secret), secret, null);
    }

    /** Returns the shared secret. */
    byte[] agree(byte[] remoteKey) throws TlsException {
        byte[] shared = p256 == null ? x25519(remoteKey) : p256.agree(remoteKey);
        if (shared == null) {
            throw new TlsException(
                    TlsAlert.ILLEGAL_PARAMETER,
                    "bad-key-share",
                    "the remote peer sent an invalid key share for group 0x" + Integer.toHexString(group));
        }
        return shared;
    }

    private byte @Nullable [] x25519(byte[] remoteKey) {
        byte[] shared = new byte[X25519.KEY_BYTES];
        return X25519.agree(x25519, remoteKey, shared) ? shared : null;
    }
}
