package commit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** An append-only file with one record and its checksum on each line. It is not thread-safe. */
final class Journal {
    private static final int PREFIX_CHARS = 9;

    private final FileChannel file;
    private final Consumer<String> apply;
    private final Consumer<IOException> halt;

    /**
     * Applies the records up to the first torn one, and copies them to a new file. Syncing the old file would not be enough: after a failed
     * sync, the kernel may return data from its cache that it will never write.
     *
     * @param halt ends the process after a failed append, because only recovery can tell whether the record exists
     */
    Journal(Path folder, Consumer<String> apply, Consumer<IOException> halt) throws IOException {
        this.apply = apply;
        this.halt = halt;
        Path path = folder.resolve("journal");
        List<String> records = read(path);
        Path copy = folder.resolve("journal.new");
        Files.deleteIfExists(copy);
        file = FileChannel.open(copy, CREATE_NEW, WRITE);
        write(records.stream().map(record -> withChecksum(record) + "\n").collect(Collectors.joining()));
        file.force(true);
        Files.move(copy, path, ATOMIC_MOVE);
        try (FileChannel parent = FileChannel.open(folder, READ)) {
            parent.force(true);
        }
        records.forEach(apply);
    }

    /** Makes the record durable, and then applies it. */
    void append(String record) {
        try {
            write(withChecksum(record) + "\n");
            file.force(false);
        } catch (IOException e) {
            halt.accept(e);
            throw new IllegalStateException("the process must end after a disk error", e);
        }
        apply.accept(record);
    }

    private void write(String text) throws IOException {
        ByteBuffer bytes = UTF_8.encode(text);
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }

    private static List<String> read(Path path) throws IOException {
        try {
            String[] lines = new String(Files.readAllBytes(path), UTF_8).split("\n", -1);
            return Stream.of(lines)
                    .limit(lines.length - 1)
                    .takeWhile(Journal::isIntact)
                    .map(line -> line.substring(PREFIX_CHARS))
                    .toList();
        } catch (NoSuchFileException firstStart) {
            return List.of();
        }
    }

    private static boolean isIntact(String line) {
        return line.length() > PREFIX_CHARS && line.equals(withChecksum(line.substring(PREFIX_CHARS)));
    }

    private static String withChecksum(String record) {
        CRC32 crc = new CRC32();
        crc.update(record.getBytes(UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue()) + " " + record;
    }
}
