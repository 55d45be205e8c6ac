package dev.starling.internal.core.crypto.simulation;

import java.util.random.RandomGenerator;

/** A simulator's random generator that supplies the secret keys of handshakes separately from its other numbers. */
public interface HandshakeSecrets extends RandomGenerator {
    /** Fills an array with a secret key that this simulation has not used before. */
    void nextSecret(byte[] secret);

    /** Draws a secret key of 32 bytes. An ordinary generator supplies its next bytes. */
    static byte[] draw(RandomGenerator random) {
        byte[] secret = new byte[32];
        if (random instanceof HandshakeSecrets simulated) {
            simulated.nextSecret(secret);
        } else {
            random.nextBytes(secret);
        }
        return secret;
    }
}
