package dev.starling.internal.torrent.client;

import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.util.BitSet;
import java.util.Optional;

/** The files of a torrent, in memory. */
final class MemoryFiles implements Store.Part, Contents {
    final byte[] bytes;
    final BitSet present = new BitSet();
    final BitSet written = new BitSet();
    boolean finished;
    boolean changed;

    MemoryFiles(int length) {
        bytes = new byte[length];
    }

    /** All of it is there. */
    static MemoryFiles of(byte[] contents, int pieceBytes) {
        MemoryFiles files = new MemoryFiles(contents.length);
        System.arraycopy(contents, 0, files.bytes, 0, contents.length);
        files.present.set(0, Math.ceilDiv(contents.length, pieceBytes));
        return files;
    }

    @Override
    public BitSet present() {
        return (BitSet) present.clone();
    }

    @Override
    public void write(long position, byte[] from, int offset, int length) {
        System.arraycopy(from, offset, bytes, (int) position, length);
        written.set((int) position, (int) position + length);
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        if (changed) {
            throw new PeerException(PeerException.Code.STORAGE, "it has changed");
        }
        System.arraycopy(bytes, (int) position, into, offset, length);
    }

    @Override
    public void markComplete(int piece) {
        present.set(piece);
    }

    @Override
    public String finish() {
        finished = true;
        return "memory";
    }

    @Override
    public Listing listing() {
        return Listing.file("film", bytes.length, 0, 0);
    }

    @Override
    public Optional<String> changed() {
        return Optional.empty();
    }

    @Override
    public void close() {}
}
