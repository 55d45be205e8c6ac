package dev.starling.internal.nat.turn;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.core.crypto.Hashes;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies stateless nonces. A client that returns one proves that it receives datagrams at its source
 * address. A nonce consists of a time slot and a MAC over that slot and the address, and is valid for ten to twenty
 * minutes.
 */
final class NonceIssuer {
    private static final long SLOT_NS = 600_000_000_000L;
    private static final int MAC_BYTES = 8;
    private static final int KEY_BYTES = 32;

    private byte @Nullable [] key;

    NonceIssuer() {}

    String issue(Endpoint client, Env<?> env) {
        return text(client, (int) (env.nowNs() / SLOT_NS), env);
    }

    boolean isFresh(String nonce, Endpoint client, Env<?> env) {
        int slot = (int) (env.nowNs() / SLOT_NS);
        return nonce.equals(text(client, slot, env)) || nonce.equals(text(client, slot - 1, env));
    }

    private String text(Endpoint client, int slot, Env<?> env) {
        byte[] secret = key;
        if (secret == null) {
            secret = new byte[KEY_BYTES];
            env.random().nextBytes(secret);
            key = secret;
        }
        ByteBuffer nonce = ByteBuffer.allocate(Integer.BYTES + MAC_BYTES).putInt(slot);
        byte[] mac = Hashes.hmacSha256(
                secret, nonce.array(), Bytes.utf8(client.toString()).backingArray());
        return Base64.getUrlEncoder()
                .encodeToString(nonce.put(mac, 0, MAC_BYTES).array());
    }
}
