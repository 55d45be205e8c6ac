package dev.starling.internal.quic.crypto;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.WireReader;
import dev.starling.internal.quic.wire.WireWriter;
import java.security.MessageDigest;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Computes an endpoint's Retry tokens (RFC 9000 §8.1.4) and stateless reset tokens (§10.3.2) with HMAC-SHA256. */
public final class Tokens {
    private static final int MAC_BYTES = 16;
    private static final int KEY_BYTES = 32;

    private final byte[] resetKey;
    private final byte[] retryKey = new byte[KEY_BYTES];
    private final byte[] blindingKey = new byte[KEY_BYTES];

    /** Hides the process's uptime, which the time in a token would reveal. */
    private final long clockOffsetNs;

    /** The content of an authentic Retry token. */
    public record Retry(Bytes originalId, long issuedNs) {}

    public Tokens(Bytes resetKey, RandomGenerator random) {
        this.resetKey = resetKey.toArray();
        random.nextBytes(retryKey);
        random.nextBytes(blindingKey);
        clockOffsetNs = random.nextLong();
    }

    public Bytes resetToken(long localId) {
        return mac(
                resetKey, new WireWriter(Long.BYTES).number(Long.BYTES, localId).array());
    }

    /** Maps a remote peer's reset token to a table key, whose comparison reveals nothing about the token (RFC 9000 §10.3.1). */
    public Bytes blind(Bytes resetToken) {
        return mac(blindingKey, resetToken.backingArray());
    }

    /** Returns a token that is valid only from the client's address, and only in packets to the Retry's Source Connection ID. */
    public Bytes retryToken(Endpoint client, Bytes retryId, Bytes originalId, long nowNs) {
        Bytes content = new WireWriter(Long.BYTES + originalId.length())
                .number(Long.BYTES, nowNs + clockOffsetNs)
                .bytes(originalId)
                .toBytes();
        byte[] ip = client.ip().toArray();
        byte[] prefix = new WireWriter(4)
                .u8(ip.length)
                .u8(retryId.length())
                .number(2, client.port())
                .array();
        return Bytes.concat(content, mac(retryKey, prefix, ip, retryId.backingArray(), content.backingArray()));
    }

    /** Returns the content of a token, or null unless this endpoint has issued it for the address and the ID. */
    public @Nullable Retry verifyRetry(Bytes token, Endpoint client, Bytes retryId) {
        int idBytes = token.length() - Long.BYTES - MAC_BYTES;
        if (idBytes < 0 || idBytes > PacketHeader.ID_BYTES_MAX) {
            return null;
        }
        long issuedNs = WireReader.numberAt(token.backingArray(), 0, Long.BYTES) - clockOffsetNs;
        Bytes originalId = token.slice(Long.BYTES, Long.BYTES + idBytes);
        Bytes expected = retryToken(client, retryId, originalId, issuedNs);
        return MessageDigest.isEqual(expected.backingArray(), token.backingArray())
                ? new Retry(originalId, issuedNs)
                : null;
    }

    private static Bytes mac(byte[] key, byte[]... parts) {
        return Bytes.of(Hashes.hmacSha256(key, parts), 0, MAC_BYTES);
    }
}
