package dev.starling.transfer;

import java.util.BitSet;
import java.util.OptionalLong;

/** A disk that keeps parts from one attempt to the next. */
final class Disk implements Store, Store.Part {
    byte[] bytes = new byte[0];
    final BitSet pieces = new BitSet();
    long written;
    boolean finished;
    Runnable beforeWrite = () -> {};
    Runnable beforeFinish = () -> {};

    @Override
    public OptionalLong freeBytes() {
        return OptionalLong.empty();
    }

    @Override
    public Part part(Listing listing) {
        if (bytes.length != listing.bytes()) {
            bytes = new byte[(int) listing.bytes()];
            pieces.clear();
        }
        return this;
    }

    @Override
    public Part zipped(String name, long length, long contentBytes) {
        throw new IllegalStateException("between Starlings nothing is packed");
    }

    @Override
    public synchronized BitSet present() {
        return (BitSet) pieces.clone();
    }

    @Override
    public synchronized void write(long position, byte[] from, int offset, int length) {
        beforeWrite.run();
        written += length;
        System.arraycopy(from, offset, bytes, (int) position, length);
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        System.arraycopy(bytes, (int) position, into, offset, length);
    }

    @Override
    public synchronized void markComplete(int piece) {
        pieces.set(piece);
    }

    @Override
    public String finish() {
        beforeFinish.run();
        finished = true;
        return "there";
    }

    @Override
    public void close() {}
}
