package dev.starling.filesharing.transfer;

import dev.starling.filesharing.gnutella.transfer.UploadMachine.Offered;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The files that a Gnutella or Napster peer serves. */
public interface ServedFiles {
    /** No files. */
    ServedFiles NONE = new ServedFiles() {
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

    /** Returns the files' names and sizes by index. */
    Map<Long, Offered> offered();

    /** Returns a part of a file. It is called on a link's loop and must not block. */
    byte[] content(long file, long from, int length);

    /** Returns the rate limit of each upload, or 0 for none. */
    int bytesPerSecond();

    /**
     * Reads a part asynchronously.
     *
     * @param taker receives the data once, on any thread
     * @param failed called instead if the file cannot be read
     */
    default void read(long file, long from, int length, Consumer<byte[]> taker, Runnable failed) {
        taker.accept(content(file, from, length));
    }

    /** Returns the index of the file that a {@code urn:sha1:…} names, if it is known. */
    default OptionalLong named(String urn) {
        return OptionalLong.empty();
    }

    /** Tests whether new requests should be told to retry later. */
    default boolean isBusy() {
        return false;
    }

    /** Reports the start of an upload from an offset. */
    default void uploadStarted(long file, long from) {}

    /** Reports the end of an upload, with the bytes sent and whether the request was served completely. */
    default void uploadEnded(long file, long bytes, boolean whole) {}
}
