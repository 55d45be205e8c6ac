package dev.starling.internal.programs.local;

import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.disk.LockedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The locked output folder of a job. It belongs to one program with its limits, and to one run at a time. */
public final class ResultFolder implements AutoCloseable {
    private static final String RECORD = ".starling-compute";
    private static final int RECORD_MAX = 1_000;
    /** Matches a fingerprint: the program's digest, memory limit and fuel limit. */
    private static final Pattern LIMITED = Pattern.compile("(\\w+) (\\d+) (\\d+)");

    private final LockedFile record;

    private ResultFolder(LockedFile record) {
        this.record = record;
    }

    /**
     * Opens the folder for a new or resumed job.
     *
     * @param program the fingerprint of the program and its limits
     * @throws PeerException if the folder is in use or contains other results
     */
    public static ResultFolder open(Path folder, String program, WorkUnits units) throws IOException {
        FileSync.createFolders(folder);
        Path file = folder.resolve(RECORD);
        boolean resumed = FileTrees.exists(file);
        for (String name : units.names()) {
            if (!resumed && units.has(name)) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        folder + " has files that are not results of this program and would be" + " overwritten ("
                                + name + "): name another folder with --out");
            }
        }
        LockedFile lock = LockedFile.tryLock(file, LockedFile.Option.BEST_EFFORT)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.STORAGE,
                        "another run writes to " + folder + ": wait for it, or name another folder with --out"));
        FileChannel record = lock.channel();
        try {
            ByteBuffer before = ByteBuffer.allocate(RECORD_MAX);
            record.read(before, 0);
            String known = new String(before.array(), 0, before.position(), StandardCharsets.UTF_8).strip();
            // The first write may have been torn, before any result was stored.
            boolean torn = before.position() == known.length() && program.startsWith(known);
            if (known.isEmpty() || torn || allowsAsMuch(program, known)) {
                record.write(StandardCharsets.UTF_8.encode(program + "\n"), 0);
                record.force(false);
                FileSync.folder(folder);
            } else if (!known.equals(program)) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        folder
                                + " has results of another program, or of a run with higher limits: name another folder with --out");
            }
            return new ResultFolder(lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Returns whether the program is the same and no limit is lower. Existing results stay valid when limits are
     * raised.
     */
    private static boolean allowsAsMuch(String program, String known) {
        Matcher now = LIMITED.matcher(program);
        Matcher before = LIMITED.matcher(known);
        return now.matches()
                && before.matches()
                && now.group(1).equals(before.group(1))
                && new BigInteger(now.group(2)).compareTo(new BigInteger(before.group(2))) >= 0
                && new BigInteger(now.group(3)).compareTo(new BigInteger(before.group(3))) >= 0;
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        record.close();
    }
}
