package dev.starling.filesharing.transfer;

import dev.starling.core.Bytes;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.BitSet;
import java.util.Optional;

/** A file in memory: one that is shared, or one that is fetched. */
public final class MemoryShare implements Contents, Store.Part {
    public static final int PIECE_BYTES = 64 << 10;

    private final String name;
    public final byte[] bytes;
    private final BitSet present = new BitSet();
    private boolean taken;
    private boolean finished;

    public MemoryShare(String name, int length) {
        this.name = name;
        bytes = new byte[length];
    }

    /** One with something in it. */
    public static MemoryShare filled(String name, int length) {
        MemoryShare made = new MemoryShare(name, length);
        for (int i = 0; i < length; i++) {
            made.bytes[i] = (byte) ((i * 0x9e37_79b9L) >>> 11);
        }
        return made;
    }

    public Bytes sha1() {
        try {
            return Bytes.wrap(MessageDigest.getInstance("SHA-1").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    public boolean isFinished() {
        return finished;
    }

    @Override
    public Listing listing() {
        return Listing.file(name, bytes.length, 0, 0);
    }

    @Override
    public BitSet present() {
        return (BitSet) present.clone();
    }

    @Override
    public void write(long position, byte[] from, int offset, int length) {
        System.arraycopy(from, offset, bytes, (int) position, length);
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        System.arraycopy(bytes, (int) position, into, offset, length);
    }

    @Override
    public void markComplete(int piece) {
        present.set(piece);
    }

    /** Somebody has put something in its place meanwhile. */
    public MemoryShare taken() {
        taken = true;
        return this;
    }

    @Override
    public String finish() {
        if (taken) {
            throw new PeerException(PeerException.Code.STORAGE, name + " was created during the download");
        }
        finished = true;
        return name;
    }

    @Override
    public Optional<String> changed() {
        return Optional.empty();
    }

    @Override
    public void close() {}
}
