package dev.starling.node.rooms;

import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalLong;

/** One file in memory, which can be sent or received. */
final class MemoryFile implements Contents, Store, Store.Part {
    final byte[] bytes;

    MemoryFile(int length) {
        bytes = new byte[length];
    }

    @Override
    public Listing listing() {
        return Listing.file("menu.txt", bytes.length, 0644, 0);
    }

    @Override
    public Optional<String> changed() {
        return Optional.empty();
    }

    @Override
    public OptionalLong freeBytes() {
        return OptionalLong.of(bytes.length);
    }

    @Override
    public Part part(Listing listing) {
        return this;
    }

    @Override
    public Part zipped(String name, long length, long contentBytes) {
        throw new AssertionError("a single file is not zipped");
    }

    @Override
    public BitSet present() {
        return new BitSet();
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
    public void markComplete(int piece) {}

    @Override
    public String finish() {
        return "memory";
    }

    @Override
    public void close() {}
}
