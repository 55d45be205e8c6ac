package dev.starling.node.chat;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.internal.host.store.AppendOnlyFile;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.LockedFile;
import dev.starling.internal.store.state.DiskFolder;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.peer.World;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file of checksummed text lines to which several processes append. Each process follows it from where it last read. The first line has
 * a random number that changes when the file is rewritten. After each sync, the lock file gets that line and the file's length, which tells
 * a cut from an interrupted append. It is never synced itself, so it may be stale or invalid, but never claims too much. An instance is not thread-safe, and a process has one for each file.
 */
final class LineJournal {
    private static final String FORMAT = "starling-chat ";
    private static final String VERSION = FORMAT + "1 ";
    private static final int HEAD_BYTES = VERSION.length() + 17;
    private static final int CHECKSUM_CHARS = 9;
    private static final int LENGTH_CHARS = 16;
    private static final int PROOF_BYTES = CHECKSUM_CHARS + LENGTH_CHARS + 1 + HEAD_BYTES;
    /** More than the limits of {@link ChatLog} allow, even if every character is escaped. */
    private static final int FILE_BYTES_MAX = 64 << 20;

    private static final Duration LOCK_POLL_INTERVAL = Duration.ofMillis(5);
    private static final int LOCK_ATTEMPTS = 2_000;

    /** The state that the lines build. */
    interface Reader {
        /** Forgets all lines, because the file is read from its beginning. */
        void reset();

        /** Returns false if the line is not understood. */
        boolean apply(String line);

        void damaged(int lines);
    }

    private final World world;
    private final Path file;
    private final AppendOnlyFile log;
    private final Reader reader;
    private byte[] head = new byte[0];
    private boolean folderSynced;
    /** The end of the last complete line. */
    private long end;

    private String version = "";
    /** Whether the file has damaged lines, which a copy must preserve before it is rewritten. */
    private boolean damaged;

    /** Whether durable lines at the end of the file are missing. */
    private boolean cut;

    private @Nullable FileChannel locked;

    LineJournal(World world, Path file, Reader reader) {
        this.world = world;
        this.file = file;
        this.reader = reader;
        log = new AppendOnlyFile(new DiskFolder(folder()), String.valueOf(file.getFileName()));
    }

    private Path folder() {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }

    /** Returns whether the file differs from when it was last read. It needs neither the lock nor a file descriptor. */
    boolean hasChanged() throws IOException {
        return !version.equals(currentVersion());
    }

    private String currentVersion() throws IOException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.fileKey() + " " + attributes.lastModifiedTime() + " " + attributes.size();
        } catch (NoSuchFileException missing) {
            return "";
        }
    }

    /** Excludes the other processes until the result is closed, and reads what they have written. The methods below require this. */
    Closeable lock() throws IOException {
        Path folder = folder();
        if (!folderSynced || !Files.isDirectory(folder)) {
            folderSynced = false;
            FileSync.createPrivateFolders(folder);
            folderSynced = true;
        }
        LockedFile lock = awaitLock();
        try {
            locked = lock.channel();
            follow();
            return lock;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private LockedFile awaitLock() throws IOException {
        for (int attempt = 0; attempt < LOCK_ATTEMPTS; attempt++) {
            Optional<LockedFile> lock = ProfileFiles.tryLock(file.resolveSibling(file.getFileName() + ".lock"));
            if (lock.isPresent()) {
                return lock.get();
            }
            world.sleep(LOCK_POLL_INTERVAL);
        }
        throw new IOException("another starling command does not release it");
    }

    private void follow() throws IOException {
        String now = currentVersion();
        if (now.isEmpty()) {
            restart(new byte[0]);
        } else {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                long size = checkedSize(channel);
                byte[] first = read(channel, 0, Math.min(size, HEAD_BYTES));
                if (size < end || !Arrays.equals(first, head)) {
                    restart(first);
                }
                applyLines(read(channel, end, size - end));
                if (end < size && end > 0) {
                    completeLastLine(read(channel, end, size - end));
                }
                // A file is created with its first line, so a shorter one is cut too.
                boolean missing = size < HEAD_BYTES || end < provenLength();
                if (missing && !cut) {
                    reader.damaged(1);
                }
                cut = missing;
            }
        }
        version = now;
    }

    private String proof(long length) {
        return HexFormat.of().toHexDigits(length) + " " + new String(head, UTF_8).strip();
    }

    /** Returns a length up to which the file has been durable, or 0. */
    private long provenLength() throws IOException {
        FileChannel channel = Objects.requireNonNull(locked);
        String line = new String(read(channel, 0, Math.min(channel.size(), PROOF_BYTES)), UTF_8).strip();
        if (line.length() != PROOF_BYTES - 1 || !isIntact(line)) {
            return 0;
        }
        long length = HexFormat.fromHexDigitsToLong(line, CHECKSUM_CHARS, CHECKSUM_CHARS + LENGTH_CHARS);
        return line.endsWith(proof(length)) ? length : 0;
    }

    private void onSynced() {
        try {
            Objects.requireNonNull(locked).write(ByteBuffer.wrap(encode("", List.of(proof(end)))), 0);
        } catch (IOException laterAgain) {
            // The lines are durable, and the next sync records them too.
        }
    }

    /** Restores the line break of a last line that is otherwise intact. */
    private void completeLastLine(byte[] rest) throws IOException {
        if (isIntact(new String(rest, UTF_8))) {
            Files.write(file, new byte[] {'\n'}, StandardOpenOption.APPEND);
            byte[] line = Arrays.copyOf(rest, rest.length + 1);
            line[rest.length] = '\n';
            applyLines(line);
        }
    }

    private static boolean isIntact(String line) {
        return line.length() > CHECKSUM_CHARS && line.startsWith(checksum(line.substring(CHECKSUM_CHARS)));
    }

    /** Reads a file without the lock. A line that is being written is incomplete or has a wrong checksum, and is skipped. */
    static void readOnce(Path file, Predicate<String> lines) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long size = checkedSize(channel);
            int start = headLength(read(channel, 0, Math.min(size, HEAD_BYTES)));
            scan(read(channel, start, size - start), lines, damaged -> {});
        }
    }

    private static long checkedSize(FileChannel channel) throws IOException {
        long size = channel.size();
        if (size > FILE_BYTES_MAX) {
            throw new IOException("it is too large for a chat; move it away");
        }
        return size;
    }

    private static int headLength(byte[] first) throws IOException {
        String text = new String(first, UTF_8);
        if (text.startsWith(FORMAT) && !text.startsWith(VERSION) && !VERSION.startsWith(text)) {
            throw new IOException("a newer version of Starling has written it");
        }
        return text.startsWith(VERSION) && text.endsWith("\n") ? first.length : 0;
    }

    private void restart(byte[] first) throws IOException {
        end = headLength(first);
        log.onReplaced();
        head = first;
        damaged = end == 0 && first.length > 0;
        cut = false;
        reader.reset();
    }

    private static byte[] read(FileChannel channel, long position, long length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) length);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, position + bytes.position()) < 0) {
                throw new IOException("it became shorter while it was being read");
            }
        }
        return bytes.array();
    }

    /** A last line without a line break is the remainder of an interrupted write, which the next append replaces. */
    private void applyLines(byte[] bytes) {
        end += scan(bytes, reader::apply, this::onDamage);
    }

    private void onDamage(int lines) {
        damaged = true;
        reader.damaged(lines);
    }

    /** Returns the length of the complete lines. */
    private static int scan(byte[] bytes, Predicate<String> lines, IntConsumer onDamage) {
        int start = 0;
        int damaged = 0;
        for (int at = 0; at < bytes.length; at++) {
            if (bytes[at] == '\n') {
                String line = new String(bytes, start, at - start, UTF_8);
                if (!isIntact(line) || !lines.test(line.substring(CHECKSUM_CHARS))) {
                    damaged++;
                }
                start = at + 1;
            }
        }
        if (damaged > 0) {
            onDamage.accept(damaged);
        }
        return start;
    }

    private static String checksum(String content) {
        CRC32C crc = new CRC32C();
        crc.update(content.getBytes(UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue()) + " ";
    }

    private static byte[] encode(String head, List<String> lines) {
        StringBuilder text = new StringBuilder(head);
        lines.forEach(line -> text.append(checksum(line)).append(line).append('\n'));
        return text.toString().getBytes(UTF_8);
    }

    /** Appends lines, and passes them to the reader. Even without lines, the whole file is durable afterwards. */
    void append(List<String> lines) throws IOException {
        if (end == 0) {
            replace(List.of());
        } else if (cut) {
            log.preserveDamaged();
            cut = false;
        }
        ByteBuffer bytes = ByteBuffer.wrap(encode("", lines));
        try (log) {
            log.resume(end, log.syncedLength());
            try {
                log.append(bytes);
                log.sync();
            } catch (IOException e) {
                throw bytes.position() == 0 ? e : rollBack(e);
            }
        }
        applyLines(bytes.array());
        onSynced();
    }

    /**
     * Removes the lines of a failed append, also for the time after a power cut, and returns the failure to report. If the disk refuses,
     * they must stay, because another process may read and acknowledge them as soon as the lock is released.
     */
    private IOException rollBack(IOException failure) {
        try {
            log.rollBack(end);
            return failure;
        } catch (IOException e) {
            failure.addSuppressed(e);
            return new IOException(
                    FileProblems.text(failure) + "; the change could not be undone, so it may still take effect",
                    failure);
        }
    }

    /** Replaces the file atomically, and reads it again. */
    void replace(List<String> lines) throws IOException {
        if (damaged || (cut && end > 0)) {
            log.preserveDamaged();
            damaged = false;
        }
        String first = VERSION + HexFormat.of().toHexDigits(world.random().nextLong()) + "\n";
        log.replace(next -> next.append(ByteBuffer.wrap(encode(first, lines))));
        follow();
        log.resume(end, end);
        onSynced();
    }
}
