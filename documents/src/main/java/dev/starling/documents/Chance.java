package dev.starling.documents;

import dev.starling.identity.Hashes;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Random numbers from a world's own source, for threads that are not on its loop: nonces that nobody repeats, seeded in a simulation. */
final class Chance implements RandomGenerator {
    private static final Duration MOST = Duration.ofSeconds(10);
    private static final int WORDS = 4;

    private final long[] seed;
    private long count;

    private Chance(long[] seed) {
        this.seed = seed;
    }

    static Chance of(ProtocolHost host) {
        Pending<long[]> drawn = host.pending();
        host.home()
                .execute(() -> drawn.complete(host.home().random().longs(WORDS).toArray()));
        return new Chance(drawn.await(MOST).orElseThrow());
    }

    /** Each number is a hash of the seed and of how many came before. */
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
