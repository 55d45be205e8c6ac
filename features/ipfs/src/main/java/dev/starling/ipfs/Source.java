package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Content to add: a file, a directory or a symbolic link. {@code IpfsFiles.source} provides one for a path on the disk. Methods may block,
 * and report failures as {@link PeerException} with {@code STORAGE}.
 */
public sealed interface Source {
    /** A file that is read in place, both for hashing and for serving. Implementations must be thread-safe. */
    non-sealed interface File extends Source {
        /** Returns a name for messages, such as the file's path. */
        String name();

        /** Returns the size in bytes, which must not change. */
        long bytes();

        /** Fills the buffer with the bytes from the given offset on, or fails if the file is shorter. */
        void read(long offset, ByteBuffer into);

        /** Fails if the file has been written since this object was created. It is called after the file has been hashed. */
        default void checkUnchanged() {}
    }

    /** A directory. */
    non-sealed interface Directory extends Source {
        /** Returns the entries by their names, which are usually UTF-8. */
        Map<Bytes, Source> entries();
    }

    /**
     * A symbolic link, which is stored and not followed.
     *
     * @param target the path to which it points
     */
    record Symlink(Bytes target) implements Source {}

    /** Returns a file in memory. The array is not copied, so the caller must not change it. */
    static File file(byte[] content) {
        return new File() {
            @Override
            public String name() {
                return "a file in memory";
            }

            @Override
            public long bytes() {
                return content.length;
            }

            @Override
            public void read(long offset, ByteBuffer into) {
                into.put(content, Math.toIntExact(offset), into.remaining());
            }
        };
    }

    /** Returns a directory with the given entries. */
    static Directory directory(Map<String, ? extends Source> entries) {
        Map<Bytes, Source> named = new TreeMap<>();
        entries.forEach((name, entry) -> named.put(Bytes.utf8(name), entry));
        return () -> Collections.unmodifiableMap(named);
    }
}
