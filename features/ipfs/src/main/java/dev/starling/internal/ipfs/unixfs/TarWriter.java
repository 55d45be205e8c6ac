package dev.starling.internal.ipfs.unixfs;

import dev.starling.core.Bytes;
import dev.starling.internal.ipfs.ipld.Blocks;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Writes a TAR archive in the GNU format. Unlike the POSIX format, it takes long names as bytes, as UnixFS does. A failed write throws
 * {@link UncheckedIOException}.
 */
public final class TarWriter {
    private static final int RECORD_BYTES = 512;
    private static final int NAME_BYTES = 100;
    private static final int MODE_AT = 100;
    private static final int OWNER_AT = 108;
    private static final int GROUP_AT = 116;
    private static final int SIZE_AT = 124;
    private static final int TIME_AT = 136;
    private static final int CHECKSUM_AT = 148;
    private static final int TYPE_AT = 156;
    private static final int TARGET_AT = 157;
    private static final int MAGIC_AT = 257;

    /** The size field has room for eleven octal digits. */
    private static final long OCTAL_SIZE_MAX = (1L << 33) - 1;
    /** The start of the year 2000. A fixed time makes the archive reproducible, and some programs warn about the time 0. */
    private static final long MODIFIED_S = 946_684_800;

    private static final int FILE_MODE = 0b110_100_100;
    private static final int DIRECTORY_MODE = 0b111_101_101;
    private static final Bytes LONG_NAME = Bytes.utf8("././@LongLink");

    private final OutputStream out;
    private long position;

    public TarWriter(OutputStream out) {
        this.out = out;
    }

    /** Adds a directory, whose path ends with a slash. */
    public void directory(Bytes path) {
        entry('5', path, Bytes.EMPTY, 0);
    }

    public void symlink(Bytes path, Bytes target) {
        entry('2', path, target, 0);
    }

    /** Adds a file. The caller must then {@link #write} exactly this many bytes. */
    public void beginFile(Bytes path, long bytes) {
        entry('0', path, Bytes.EMPTY, bytes);
    }

    public void write(ByteBuffer data) {
        try {
            Blocks.write(data, out);
            position += data.remaining();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes the two empty records that end an archive. */
    public void finish() {
        pad();
        write(ByteBuffer.allocate(2 * RECORD_BYTES));
    }

    private void entry(char type, Bytes path, Bytes target, long bytes) {
        extend('L', path);
        extend('K', target);
        header(type, path, target, bytes);
    }

    /** A name that does not fit into its field is the content of an entry before the real one. */
    private void extend(char type, Bytes name) {
        if (name.length() > NAME_BYTES) {
            header(type, LONG_NAME, Bytes.EMPTY, name.length() + 1L);
            write(ByteBuffer.allocate(name.length() + 1).put(0, name.backingArray()));
        }
    }

    private void header(char type, Bytes path, Bytes target, long bytes) {
        pad();
        ByteBuffer header = ByteBuffer.allocate(RECORD_BYTES)
                .put(0, path.backingArray(), 0, Math.min(path.length(), NAME_BYTES))
                .put(MODE_AT, octal(type == '0' ? FILE_MODE : DIRECTORY_MODE, 7))
                .put(OWNER_AT, octal(0, 7))
                .put(GROUP_AT, octal(0, 7))
                .put(TIME_AT, octal(MODIFIED_S, 11))
                .put(CHECKSUM_AT, ascii(" ".repeat(8)))
                .put(TYPE_AT, (byte) type)
                .put(TARGET_AT, target.backingArray(), 0, Math.min(target.length(), NAME_BYTES))
                .put(MAGIC_AT, ascii("ustar  "));
        if (bytes <= OCTAL_SIZE_MAX) {
            header.put(SIZE_AT, octal(bytes, 11));
        } else {
            // The first bit marks the field's twelve bytes as a binary number.
            header.put(SIZE_AT, (byte) 0x80).putLong(SIZE_AT + 4, bytes);
        }
        int checksum = 0;
        for (int at = 0; at < RECORD_BYTES; at++) {
            checksum += header.get(at) & 0xff;
        }
        write(header.put(CHECKSUM_AT, octal(checksum, 6)));
    }

    private void pad() {
        write(ByteBuffer.allocate(Math.floorMod(-position, RECORD_BYTES)));
    }

    private static byte[] octal(long value, int digits) {
        String text = Long.toOctalString(value);
        return ascii("0".repeat(digits - text.length()) + text + "\0");
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
