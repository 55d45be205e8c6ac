package dev.starling.documents;

import dev.starling.internal.core.crypto.Hashes;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * A thread-safe random generator that is seeded from the world's source, for use outside the event loop. It supplies
 * nonces, and is deterministic in a simulation.
 */
final class HashRandom implements RandomGenerator {
    private static final Duration SEED_TIMEOUT = Duration.ofSeconds(10);
    private static final int WORDS = 4;

    private final long[] seed;
    private long count;

    private HashRandom(long[] seed) {
        this.seed = seed;
    }

    static HashRandom of(ProtocolHost host) {
        Pending<long[]> drawn = host.pending();
        host.eventLoop()
                .execute(() ->
                        drawn.complete(host.eventLoop().random().longs(WORDS).toArray()));
        return new HashRandom(drawn.await(SEED_TIMEOUT).orElseThrow());
    }

    /** Returns a hash of the seed and a counter. */
    @Override
    public synchronized long nextLong() {
        ByteBuffer in = ByteBuffer.allocate((WORDS + 1) * Long.BYTES);
        for (long word : seed) {
            in.putLong(word);
        }
        in.putLong(count++);
        return ByteBuffer.wrap(Hashes.sha256(in.array())).getLong();
    }
}
