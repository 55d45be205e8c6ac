package dev.starling.internal.simulator.random;

import dev.starling.internal.core.crypto.simulation.HandshakeSecrets;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A sequence of secret keys that is the same for every seed, so that cached key agreements serve later seeds. No key occurs
 * twice in one world, so each session still has its own traffic keys.
 */
public final class HandshakeKeySequence {
    private final SplittableRandom keys = new RandomStreams(0).of("handshake keys", 0);
    private boolean enabled;

    public void enable() {
        enabled = true;
    }

    /** Returns a generator with the numbers of {@code random}, whose secret keys come from this sequence once it is enabled. */
    public RandomGenerator attachTo(SplittableRandom random) {
        return new HandshakeSecrets() {
            @Override
            public void nextSecret(byte[] secret) {
                // Always draw, so that all later numbers are the same with and without the sequence.
                random.nextBytes(secret);
                if (enabled) {
                    keys.nextBytes(secret);
                }
            }

            @Override
            public int nextInt() {
                return random.nextInt();
            }

            @Override
            public long nextLong() {
                return random.nextLong();
            }
        };
    }
}
