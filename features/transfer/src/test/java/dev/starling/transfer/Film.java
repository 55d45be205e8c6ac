package dev.starling.transfer;

import dev.starling.peer.PeerException;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/** A file of random bytes; counts what is read of it. */
final class Film implements Contents {
    static final int BYTES = 4 << 20;

    final byte[] bytes;
    final AtomicLong read = new AtomicLong();
    volatile Optional<String> changed = Optional.empty();
    volatile boolean broken;
    volatile long listedBytes;

    Film() {
        this(BYTES + 12_345);
    }

    Film(int length) {
        bytes = new byte[length];
        listedBytes = length;
        new SplittableRandom(9).nextBytes(bytes);
    }

    @Override
    public Listing listing() {
        return Listing.file("film.mkv", listedBytes, 0644, 1_000);
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        if (broken) {
            throw new PeerException(PeerException.Code.STORAGE, "film.mkv cannot be read");
        }
        read.addAndGet(length);
        System.arraycopy(bytes, (int) position, into, offset, length);
    }

    @Override
    public Optional<String> changed() {
        return changed;
    }

    @Override
    public void close() {}
}
