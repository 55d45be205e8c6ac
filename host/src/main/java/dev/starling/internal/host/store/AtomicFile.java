package dev.starling.internal.host.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A file that is replaced atomically: the new content is written under a temporary name, synced and renamed, and then
 * the folder is synced. The temporary name is fixed, so the caller must hold a lock. The files of a state folder end with a {@link #checksumLine}.
 */
public final class AtomicFile {
    private static final String CHECK = "crc32c ";
    private static final int CHECK_BYTES = CHECK.length() + 9;
    private static final int UNREAD_FILES_MAX = 8;

    /** Thrown when a file's content is corrupt. */
    public static final class CorruptFileException extends Exception {
        private static final long serialVersionUID = 1L;

        public CorruptFileException(String message) {
            super(message);
        }
    }

    private final LogFolder folder;
    private final String name;

    public AtomicFile(LogFolder folder, String name) {
        this.folder = folder;
        this.name = name;
    }

    /**
     * Reads the file.
     *
     * @throws java.nio.file.NoSuchFileException if it does not exist
     */
    public byte[] read(int bytesMax) throws IOException {
        return folder.read(name, bytesMax);
    }

    /** Writes the content of a new file. */
    public interface Content {
        void writeTo(LogFile file) throws IOException;
    }

    public void replace(byte[] bytes) throws IOException {
        replace(file -> file.write(ByteBuffer.wrap(bytes), 0));
    }

    public void replace(Content content) throws IOException {
        String next = name + ".new";
        try (LogFile file = folder.open(next)) {
            file.truncate(0);
            content.writeTo(file);
            file.force();
        } catch (IOException e) {
            try {
                // On a full disk, the incomplete file would take the last space from smaller writes.
                folder.delete(next);
            } catch (IOException stillFailing) {
                e.addSuppressed(stillFailing);
            }
            throw e;
        }
        folder.rename(next, name);
        folder.force();
    }

    /** Returns a name for the damaged file that no earlier damaged file has. */
    public String damagedName() throws IOException {
        Set<String> names = folder.names();
        String aside = name + ".damaged";
        for (int number = 2; names.contains(aside); number++) {
            aside = name + ".damaged-" + number;
        }
        return aside;
    }

    /** Renames a damaged file, and returns a clause that describes the outcome. */
    public String moveAside() {
        try {
            String aside = damagedName();
            folder.rename(name, aside);
            return "it is kept as " + aside;
        } catch (IOException e) {
            return "it stays where it is (" + folder.describe(e) + ")";
        }
    }

    /** Renames the file, if it exists, for a manual recovery. At the limit on such files, the newest is replaced. */
    public void keepUnread(Consumer<? super String> warnings) throws IOException {
        Set<String> names = folder.names();
        if (names.contains(name)) {
            String aside = name + ".unread";
            for (int number = 2; number <= UNREAD_FILES_MAX && names.contains(aside); number++) {
                aside = name + ".unread-" + number;
            }
            folder.rename(name, aside);
            warnings.accept(path() + " could not be loaded and must be replaced now; it is kept as " + aside + ".");
        }
        // An earlier attempt may have renamed the file and failed to sync.
        if (!names.isEmpty()) {
            folder.force();
        }
    }

    public String path() {
        return folder.path() + "/" + name;
    }

    /** Returns the checksum line for the content. */
    public static byte[] checksumLine(byte[] content, int length) {
        CRC32C crc = new CRC32C();
        crc.update(content, 0, length);
        return String.format(Locale.ROOT, CHECK + "%08x\n", crc.getValue()).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Verifies the checksum line and returns the length of the content.
     *
     * @throws CorruptFileException if the checksum is wrong
     */
    public static int verifiedLength(byte[] bytes) throws CorruptFileException {
        int length = bytes.length - CHECK_BYTES;
        if (length < 0 || !java.util.Arrays.equals(checksumLine(bytes, length), tail(bytes, length))) {
            throw new CorruptFileException("its checksum is wrong");
        }
        return length;
    }

    private static byte[] tail(byte[] bytes, int from) {
        return java.util.Arrays.copyOfRange(bytes, from, bytes.length);
    }
}
