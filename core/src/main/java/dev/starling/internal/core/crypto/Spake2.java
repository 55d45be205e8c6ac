package dev.starling.internal.core.crypto;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * One side of the SPAKE2 password-authenticated key exchange, in the symmetric form of python-spake2 on Ed25519 that
 * magic-wormhole uses. Two parties derive a strong key from a short shared password. An active attacker gets one guess,
 * and a wrong guess makes the exchange fail.
 *
 * <p>The exchange does not confirm the key: only a successful use of the key proves that the other side knew the
 * password. Use each instance for one exchange. Instances are immutable and thread-safe.
 */
public final class Spake2 {
    /** The length of each side's message, in bytes. */
    public static final int MESSAGE_BYTES = 33;
    /** The number of random bytes that each side needs. */
    public static final int RANDOM_BYTES = 64;

    private static final byte SYMMETRIC_SIDE = 'S';
    private static final int PASSWORD_SCALAR_BYTES = 48;
    private static final byte[] PASSWORD_INFO = {'S', 'P', 'A', 'K', 'E', '2', ' ', 'p', 'w'};
    private static final byte[] BLINDING =
            HexFormat.of().parseHex("6f00dae87c1be1a73b5922ef431cd8f57879569c222d22b1cd71e8546ab8e6f1");

    private final byte[] password;
    private final byte[] identity;
    private final BigInteger secretScalar;
    private final EdwardsPoint blinding;
    private final byte[] message;

    /**
     * Starts an exchange.
     *
     * @param identity an application identifier, which must be the same on both sides
     * @param random {@link #RANDOM_BYTES} secret random bytes that are used for nothing else
     * @throws IllegalArgumentException if {@code random} has another length
     */
    public Spake2(byte[] password, byte[] identity, byte[] random) {
        if (random.length != RANDOM_BYTES) {
            throw new IllegalArgumentException(
                    RANDOM_BYTES + " random bytes are needed for the SPAKE2 key exchange, not " + random.length);
        }
        this.password = password.clone();
        this.identity = identity.clone();
        secretScalar = new BigInteger(1, random).mod(EdwardsPoint.ORDER);
        byte[] scalar = Hashes.hkdfSha256(password, PASSWORD_INFO, PASSWORD_SCALAR_BYTES);
        blinding = EdwardsPoint.decodeTrusted(BLINDING).times(new BigInteger(1, scalar).mod(EdwardsPoint.ORDER));
        byte[] point = EdwardsPoint.base().times(secretScalar).plus(blinding).encode();
        message = new byte[MESSAGE_BYTES];
        message[0] = SYMMETRIC_SIDE;
        System.arraycopy(point, 0, message, 1, point.length);
    }

    /** Returns the message to send to the other side. */
    public byte[] message() {
        return message.clone();
    }

    /**
     * Derives the 32-byte key from the other side's message. Both sides get the same key if they used the same
     * password.
     *
     * @return the key, or null if {@code theirs} is malformed or is a reflection of this side's message
     */
    public byte @Nullable [] key(byte[] theirs) {
        if (theirs.length != MESSAGE_BYTES || theirs[0] != SYMMETRIC_SIDE || Arrays.equals(theirs, message)) {
            return null;
        }
        byte[] other = Arrays.copyOfRange(theirs, 1, MESSAGE_BYTES);
        EdwardsPoint point = EdwardsPoint.decode(other);
        if (point == null) {
            return null;
        }
        byte[] mine = Arrays.copyOfRange(message, 1, MESSAGE_BYTES);
        byte[] shared = point.plus(blinding.negated()).times(secretScalar).encode();
        boolean first = Arrays.compareUnsigned(mine, other) < 0;
        return Hashes.sha256(
                Hashes.sha256(password), Hashes.sha256(identity), first ? mine : other, first ? other : mine, shared);
    }
}
