package dev.starling.identity;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Agrees on a key by a short secret that both sides know, so that somebody in between has one guess and is noticed (SPAKE2, the symmetric form of
 * python-spake2 on Ed25519, as magic-wormhole uses it). That the other side knew the secret shows only when it uses the key.
 */
public final class Spake2 {
    public static final int MESSAGE_BYTES = 33;
    /** How much randomness one side needs. */
    public static final int RANDOM_BYTES = 64;

    private static final byte LETTER = 'S';
    private static final int PASSWORD_SCALAR_BYTES = 48;
    private static final byte[] PASSWORD_INFO = {'S', 'P', 'A', 'K', 'E', '2', ' ', 'p', 'w'};
    private static final byte[] BLINDING =
            HexFormat.of().parseHex("6f00dae87c1be1a73b5922ef431cd8f57879569c222d22b1cd71e8546ab8e6f1");

    private final byte[] password;
    private final byte[] identity;
    private final BigInteger own;
    private final EdwardsPoint blinding;
    private final byte[] message;

    /**
     * One side of one agreement.
     *
     * @param identity of the application: both sides have the same
     * @param random {@link #RANDOM_BYTES} that nobody else knows and that are used for nothing else
     */
    public Spake2(byte[] password, byte[] identity, byte[] random) {
        if (random.length != RANDOM_BYTES) {
            throw new IllegalArgumentException(RANDOM_BYTES + " random bytes are needed, not " + random.length);
        }
        this.password = password.clone();
        this.identity = identity.clone();
        own = new BigInteger(1, random).mod(EdwardsPoint.ORDER);
        byte[] scalar = Hashes.hkdfSha256(password, PASSWORD_INFO, PASSWORD_SCALAR_BYTES);
        blinding = EdwardsPoint.known(BLINDING).times(new BigInteger(1, scalar).mod(EdwardsPoint.ORDER));
        byte[] point = EdwardsPoint.base().times(own).plus(blinding).encode();
        message = new byte[MESSAGE_BYTES];
        message[0] = LETTER;
        System.arraycopy(point, 0, message, 1, point.length);
    }

    /** What the other side has to get. */
    public byte[] message() {
        return message.clone();
    }

    /**
     * The key, 32 bytes, which the other side has as well if it knows the secret.
     *
     * @return null when {@code theirs} is no message of another side
     */
    public byte @Nullable [] key(byte[] theirs) {
        if (theirs.length != MESSAGE_BYTES || theirs[0] != LETTER || Arrays.equals(theirs, message)) {
            return null;
        }
        byte[] other = Arrays.copyOfRange(theirs, 1, MESSAGE_BYTES);
        EdwardsPoint point = EdwardsPoint.decode(other);
        if (point == null) {
            return null;
        }
        byte[] mine = Arrays.copyOfRange(message, 1, MESSAGE_BYTES);
        byte[] shared = point.plus(blinding.negated()).times(own).encode();
        boolean first = Arrays.compareUnsigned(mine, other) < 0;
        return Hashes.sha256(
                Hashes.sha256(password), Hashes.sha256(identity), first ? mine : other, first ? other : mine, shared);
    }
}
