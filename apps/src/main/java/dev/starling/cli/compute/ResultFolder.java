package dev.starling.cli.compute;

import dev.starling.cli.frame.CommandFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Where results go: a folder for one program with its limits, and for one run at a time. */
final class ResultFolder implements AutoCloseable {
    private static final String RECORD = ".starling-compute";
    private static final int RECORD_MAX = 1_000;

    private final FileChannel record;

    private ResultFolder(FileChannel record) {
        this.record = record;
    }

    /**
     * Begins or goes on.
     *
     * @param program what results of others are told apart by
     * @throws CommandFailed when there is something else in it
     */
    static ResultFolder open(Path folder, String program, Units units) throws IOException {
        Files.createDirectories(folder);
        Path file = folder.resolve(RECORD);
        boolean goesOn = Files.exists(file);
        if (!goesOn) {
            units.names().stream().filter(units::has).findFirst().ifPresent(name -> {
                throw new CommandFailed(folder + " has files that are no results of this program, and would be"
                        + " written over (" + name + "): name another folder with --out");
            });
        }
        FileChannel record =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            if (!isOurs(record)) {
                throw new CommandFailed(
                        "another run writes to " + folder + ": wait for it, or name another folder with --out");
            }
            ByteBuffer before = ByteBuffer.allocate(RECORD_MAX);
            record.read(before, 0);
            String known = new String(before.array(), 0, before.position(), StandardCharsets.UTF_8).strip();
            if (known.isEmpty()) {
                record.write(StandardCharsets.UTF_8.encode(program + "\n"), 0);
            } else if (!known.equals(program)) {
                throw new CommandFailed(folder
                        + " has results of another program, or with other limits: name another folder with --out");
            }
            return new ResultFolder(record);
        } catch (IOException | RuntimeException e) {
            record.close();
            throw e;
        }
    }

    private static boolean isOurs(FileChannel record) {
        try {
            FileLock lock = record.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException ofThisProcess) {
            return false;
        } catch (IOException none) {
            // Some network folders have no locks.
            return true;
        }
    }

    /** Another run may go on. */
    @Override
    public void close() throws IOException {
        record.close();
    }
}
