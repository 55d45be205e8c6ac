package dev.starling.net.quic;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.ChaCha20ParameterSpec;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Seals and opens the packets that one side sends after the handshake (RFC 9001 §5), for frames that the library would never write. */
final class PacketKeys {
    private static final int NUMBER_AT = 1 + PacketDemultiplexer.ID_BYTES;
    private static final int SAMPLE_AT = NUMBER_AT + 4;

    /** The library takes ChaCha20 where the processor has no AES. */
    private final boolean aes;

    private final byte[] key;
    private final byte[] iv;
    private final byte[] hp;

    /** @param suite as TLS names it; one with SHA-256 */
    PacketKeys(byte[] secret, String suite) throws GeneralSecurityException {
        aes = !suite.contains("CHACHA");
        key = expand(secret, "quic key", aes ? 16 : 32);
        iv = expand(secret, "quic iv", 12);
        hp = expand(secret, "quic hp", aes ? 16 : 32);
    }

    private static byte[] expand(byte[] secret, String label, int bytes) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret, "HmacSHA256"));
        mac.update(new byte[] {0, (byte) bytes, (byte) (6 + label.length())});
        mac.update(("tls13 " + label).getBytes(US_ASCII));
        return Arrays.copyOf(mac.doFinal(new byte[] {0, 1}), bytes);
    }

    private byte[] mask(byte[] packet) throws GeneralSecurityException {
        byte[] sample = Arrays.copyOfRange(packet, SAMPLE_AT, SAMPLE_AT + 16);
        Cipher cipher = Cipher.getInstance(aes ? "AES/ECB/NoPadding" : "ChaCha20");
        if (aes) {
            cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(hp, "AES"));
        } else {
            int counter = Integer.reverseBytes(ByteBuffer.wrap(sample).getInt());
            cipher.init(
                    Cipher.ENCRYPT_MODE,
                    new SecretKeySpec(hp, "ChaCha20"),
                    new ChaCha20ParameterSpec(Arrays.copyOfRange(sample, 4, 16), counter));
        }
        return cipher.doFinal(aes ? sample : new byte[5]);
    }

    private Cipher cipher(int mode, int number) throws GeneralSecurityException {
        ByteBuffer nonce = ByteBuffer.wrap(iv.clone());
        nonce.putInt(8, nonce.getInt(8) ^ number);
        Cipher cipher = Cipher.getInstance(aes ? "AES/GCM/NoPadding" : "ChaCha20-Poly1305");
        cipher.init(
                mode,
                new SecretKeySpec(key, aes ? "AES" : "ChaCha20"),
                aes ? new GCMParameterSpec(128, nonce.array()) : new IvParameterSpec(nonce.array()));
        return cipher;
    }

    byte[] seal(byte[] connectionId, int number, byte[] frames) throws GeneralSecurityException {
        byte[] head = ByteBuffer.allocate(SAMPLE_AT)
                .put((byte) 0x43)
                .put(connectionId)
                .putInt(number)
                .array();
        Cipher cipher = cipher(Cipher.ENCRYPT_MODE, number);
        cipher.updateAAD(head);
        byte[] body = cipher.doFinal(frames);
        byte[] packet = ByteBuffer.allocate(head.length + body.length)
                .put(head)
                .put(body)
                .array();
        byte[] mask = mask(packet);
        packet[0] ^= (byte) (mask[0] & 0x1f);
        for (int i = 0; i < 4; i++) {
            packet[NUMBER_AT + i] ^= mask[1 + i];
        }
        return packet;
    }

    /** The frames of one of the first 256 packets; none of a packet of the handshake. */
    byte[] open(byte[] sealed) throws GeneralSecurityException {
        if (sealed[0] < 0) {
            return new byte[0];
        }
        byte[] packet = sealed.clone();
        byte[] mask = mask(packet);
        packet[0] ^= (byte) (mask[0] & 0x1f);
        int bodyAt = NUMBER_AT + (packet[0] & 3) + 1;
        int number = 0;
        for (int at = NUMBER_AT; at < bodyAt; at++) {
            packet[at] ^= mask[1 + at - NUMBER_AT];
            number = number << 8 | (packet[at] & 0xff);
        }
        Cipher cipher = cipher(Cipher.DECRYPT_MODE, number);
        cipher.updateAAD(packet, 0, bodyAt);
        return cipher.doFinal(packet, bodyAt, packet.length - bodyAt);
    }
}
