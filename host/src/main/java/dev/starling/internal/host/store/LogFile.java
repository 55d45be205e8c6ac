package dev.starling.internal.host.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A file that is open for writing. Tests substitute one that loses, tears and corrupts unsynced writes. */
public interface LogFile extends Closeable {
    /** Writes all of {@code bytes} at {@code position}. After an error, any part may have been written. */
    void write(ByteBuffer bytes, long position) throws IOException;

    /** Truncates the file to {@code size} bytes. */
    void truncate(long size) throws IOException;

    /** Blocks until all writes are durable. */
    void force() throws IOException;
}
