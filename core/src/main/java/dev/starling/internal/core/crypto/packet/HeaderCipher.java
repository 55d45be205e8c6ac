package dev.starling.internal.core.crypto.packet;

import dev.starling.internal.core.crypto.JdkCrypto;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.ChaCha20ParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Computes the masks of header protection (RFC 9001 §5.4.3 and §5.4.4). Not thread-safe. */
public final class HeaderCipher {
    public static final int SAMPLE_BYTES = 16;

    private final boolean aes;
    private final SecretKeySpec key;
    private final Cipher cipher;
    private final byte[] mask = new byte[SAMPLE_BYTES];

    public HeaderCipher(CipherSuite suite, byte[] key) {
        aes = suite == CipherSuite.AES_128_GCM;
        this.key = suite.key(key);
        try {
            cipher = JdkCrypto.cipher(aes ? "AES/ECB/NoPadding" : "ChaCha20");
            if (aes) {
                cipher.init(Cipher.ENCRYPT_MODE, this.key);
            }
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("the JDK lacks the cipher of " + suite, missing);
        }
    }

    /** Returns the mask for the sample at an offset. The next call overwrites the array. */
    public byte[] mask(byte[] packet, int sample) {
        try {
            if (aes) {
                cipher.update(packet, sample, SAMPLE_BYTES, mask, 0);
            } else {
                int counter = Integer.reverseBytes(ByteBuffer.wrap(packet).getInt(sample));
                byte[] nonce = Arrays.copyOfRange(packet, sample + Integer.BYTES, sample + SAMPLE_BYTES);
                // Both modes give the same key stream, but only this one accepts the nonce of a duplicated packet.
                cipher.init(Cipher.DECRYPT_MODE, key, new ChaCha20ParameterSpec(nonce, counter));
                Arrays.fill(mask, (byte) 0);
                cipher.doFinal(mask, 0, SAMPLE_BYTES, mask, 0);
            }
            return mask;
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException("cannot compute a header protection mask", broken);
        }
    }
}
