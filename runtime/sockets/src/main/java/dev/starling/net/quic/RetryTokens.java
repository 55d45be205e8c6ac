package dev.starling.net.quic;

import dev.starling.core.IpAddress;
import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Address validation tokens (RFC 9000 §8.1.2). A Retry packet carries a token to the client, which returns it in its
 * next Initial packet. A token is valid for ten seconds and for one IP address. Confined to the socket's loop.
 */
final class RetryTokens {
    /** The size of the expiry time, the MAC and the original destination connection id. */
    static final int BYTES_MAX = 8 + 16 + 20;

    private static final int MAC_BYTES = 16;
    private static final int ID_AT = 8 + MAC_BYTES;
    private static final long LIFETIME_NS = 10_000_000_000L;
    private static final int RETRY = 0xf0;
    private static final int TAG_BITS = 128;
    /** The fixed key of the Retry integrity tag (RFC 9001 §5.8). */
    private static final SecretKeySpec TAG_KEY =
            new SecretKeySpec(HexFormat.of().parseHex("be0c690b9f66575a1d766b54e368c84e"), "AES");

    private static final byte[] TAG_NONCE = HexFormat.of().parseHex("461599d35d632bf2239825bb");

    private final Mac mac;

    RetryTokens(RandomGenerator random) {
        byte[] secret = new byte[32];
        random.nextBytes(secret);
        try {
            mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, "HmacSHA256"));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java has HmacSHA256", impossible);
        }
    }

    /** Writes a token for the sender of an Initial packet. */
    void write(ByteBuf out, byte[] destinationId, InetSocketAddress to, long nowNs) {
        long endNs = nowNs + LIFETIME_NS;
        out.writeLong(endNs).writeBytes(mac(endNs, destinationId, to)).writeBytes(destinationId);
    }

    /** Tests whether a token was issued here for this address and has not expired. */
    boolean isValid(ByteBuf token, InetSocketAddress from, long nowNs) {
        int bytes = token.readableBytes();
        if (bytes < ID_AT || bytes > BYTES_MAX) {
            return false;
        }
        int at = token.readerIndex();
        long endNs = token.getLong(at);
        byte[] code = new byte[MAC_BYTES];
        token.getBytes(at + 8, code);
        byte[] id = new byte[bytes - ID_AT];
        token.getBytes(at + ID_AT, id);
        return MessageDigest.isEqual(code, mac(endNs, id, from)) && endNs - nowNs > 0;
    }

    /** Returns the offset of the original destination connection id in a token. */
    static int idAt() {
        return ID_AT;
    }

    private byte[] mac(long endNs, byte[] id, InetSocketAddress address) {
        mac.update(IpAddress.of(address.getAddress().getAddress()).toArray());
        mac.update(ByteBuffer.allocate(9).putLong(endNs).put((byte) id.length).flip());
        return Arrays.copyOf(mac.doFinal(id), MAC_BYTES);
    }

    /**
     * Writes a Retry packet (RFC 9000 §17.2.5).
     *
     * @param newId the connection id that the client must use from now on
     */
    void retry(ByteBuf out, InitialPacket first, byte[] newId, InetSocketAddress to, long nowNs) {
        int start = out.writerIndex();
        out.writeByte(RETRY).writeInt(InitialPacket.VERSION_1);
        out.writeByte(first.sourceId().length).writeBytes(first.sourceId());
        out.writeByte(newId.length).writeBytes(newId);
        write(out, first.destinationId(), to, nowNs);
        byte[] packet = new byte[out.writerIndex() - start];
        out.getBytes(start, packet);
        out.writeBytes(tag(first.destinationId(), packet));
    }

    /** Computes the Retry integrity tag (RFC 9001 §5.8). */
    static byte[] tag(byte[] firstDestinationId, byte[] packet) {
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(Cipher.ENCRYPT_MODE, TAG_KEY, new GCMParameterSpec(TAG_BITS, TAG_NONCE));
            cipher.updateAAD(new byte[] {(byte) firstDestinationId.length});
            cipher.updateAAD(firstDestinationId);
            cipher.updateAAD(packet);
            return cipher.doFinal();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java has AES-GCM", impossible);
        }
    }
}
