package dev.starling.internal.core.crypto;

import java.security.DigestException;
import java.security.MessageDigest;
import org.bouncycastle.crypto.ExtendedDigest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Lets BouncyCastle's HMAC and HKDF run on the JDK's SHA-1 or SHA-256, which use the processor's SHA instructions. Unlike
 * {@code javax.crypto.Mac}, that combination accepts an empty key, and does not load the JCE framework when a command starts.
 */
final class JdkDigest implements ExtendedDigest {
    static {
        BouncyCastle.initialize();
    }

    /** The block size of SHA-1 and SHA-256 (FIPS 180-4 §1). */
    private static final int BLOCK_BYTES = 64;

    private final MessageDigest digest;

    JdkDigest(MessageDigest digest) {
        this.digest = digest;
    }

    static byte[] hmac(MessageDigest hash, byte[] key, byte[]... parts) {
        HMac hmac = new HMac(new JdkDigest(hash));
        hmac.init(new KeyParameter(key));
        for (byte[] part : parts) {
            hmac.update(part, 0, part.length);
        }
        byte[] out = new byte[hmac.getMacSize()];
        hmac.doFinal(out, 0);
        return out;
    }

    static byte[] hkdf(MessageDigest hash, byte[] key, byte[] info, int length) {
        HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new JdkDigest(hash));
        hkdf.init(new HKDFParameters(key, /* salt= */ null, info));
        byte[] out = new byte[length];
        hkdf.generateBytes(out, 0, length);
        return out;
    }

    @Override
    public String getAlgorithmName() {
        return digest.getAlgorithm();
    }

    @Override
    public int getDigestSize() {
        return digest.getDigestLength();
    }

    @Override
    public int getByteLength() {
        return BLOCK_BYTES;
    }

    @Override
    public void update(byte in) {
        digest.update(in);
    }

    @Override
    public void update(byte[] in, int offset, int length) {
        digest.update(in, offset, length);
    }

    @Override
    public int doFinal(byte[] out, int offset) {
        try {
            return digest.digest(out, offset, getDigestSize());
        } catch (DigestException tooShort) {
            throw new IllegalStateException(tooShort);
        }
    }

    @Override
    public void reset() {
        digest.reset();
    }
}
