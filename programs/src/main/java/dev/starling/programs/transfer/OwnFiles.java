package dev.starling.programs.transfer;

import dev.starling.gnutella.transfer.UploadMachine.Offered;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The files that a program gives to others. */
public interface OwnFiles {
    /** Of somebody who shares nothing. */
    OwnFiles NONE = new OwnFiles() {
        @Override
        public Map<Long, Offered> offered() {
            return Map.of();
        }

        @Override
        public byte[] content(long file, long from, int length) {
            throw new IllegalStateException("there is no file " + file);
        }

        @Override
        public int bytesPerSecond() {
            return 0;
        }
    };

    /** Their names and sizes, by number. */
    Map<Long, Offered> offered();

    /** A part of one of them. Called on the loop of a link: must not block. */
    byte[] content(long file, long from, int length);

    /** How fast each upload may go; 0 for as fast as the link takes it. */
    int bytesPerSecond();

    /**
     * Reads a part for somebody who cannot wait.
     *
     * @param taker gets it on any thread, once, unless it cannot be read
     * @param failed told that instead
     */
    default void read(long file, long from, int length, Consumer<byte[]> taker, Runnable failed) {
        taker.accept(content(file, from, length));
    }

    /** The number of the file that {@code urn:sha1:…} names; empty where that is not known. */
    default OptionalLong named(String urn) {
        return OptionalLong.empty();
    }

    /** Whether whoever comes now is to come again later. */
    default boolean isBusy() {
        return false;
    }

    /** Somebody gets a file from there on. */
    default void begins(long file, long from) {}

    /** So much of what somebody wanted of a file has left; {@code whole} if that is all. */
    default void gave(long file, long bytes, boolean whole) {}
}
