package dev.starling.cli.transfer;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalSafeOutputStream;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.internal.store.disk.TemporaryPath;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A private temporary folder for data from or to a pipe. An offer states the size in advance, and pieces and blocks are read in any order, so the data of a pipe
 * is stored in a file first.
 */
public final class Spool implements AutoCloseable {
    private static final String STDIN = "stdin";
    private static final int FILE_TYPE = 0170000;
    private static final int FIFO = 0010000;

    private final Shell shell;
    private final TemporaryPath temporary;
    private final Path folder;

    public Spool(Shell shell) {
        this.shell = shell;
        String named = shell.variable("TMPDIR");
        Path parent = shell.path(named.isEmpty() ? System.getProperty("java.io.tmpdir", ".") : named);
        try {
            temporary = TemporaryPath.in(parent);
            folder = Files.createDirectory(temporary.path(), OwnerOnly.folder(temporary.path()));
        } catch (IOException e) {
            throw new CommandFailed("cannot create a temporary folder in " + parent + ": " + FileProblems.text(e)
                    + "; name another place with TMPDIR");
        }
    }

    /** Returns whether a path is {@code -} or a pipe, such as the shell makes for {@code <(command)}. */
    public static boolean isPipe(Path path) {
        try {
            return path.toString().equals("-") || ((Integer) Files.getAttribute(path, "unix:mode") & FILE_TYPE) == FIFO;
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    /** Reads a pipe to its end, and returns the file that has its data. */
    public Path fill(Path pipe) {
        boolean stdin = pipe.toString().equals("-");
        boolean anonymous = stdin || pipe.startsWith("/dev") || pipe.startsWith("/proc");
        Path file = folder.resolve(anonymous ? STDIN : String.valueOf(pipe.getFileName()));
        // The command takes no signals yet, so one would end the JVM during this read.
        Thread cleanup = new Thread(this::close);
        Runtime.getRuntime().addShutdownHook(cleanup);
        try {
            if (stdin) {
                Files.copy(shell.in(), file);
            } else {
                try (InputStream in = Files.newInputStream(pipe)) {
                    Files.copy(in, file);
                }
            }
            return file;
        } catch (IOException e) {
            throw new CommandFailed("cannot copy " + (stdin ? STDIN : pipe) + " to " + file + ": "
                    + FileProblems.text(e) + "; TMPDIR names the folder for this copy");
        } finally {
            removeHook(cleanup);
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            // The hook is running.
        }
    }

    /** Returns the path for a download that {@link #drain} writes to stdout. */
    Path target() {
        return folder.resolve("stdout");
    }

    void drain() {
        try {
            OutputStream out = shell.outForRemoteBytes();
            Files.copy(target(), out);
            if (out instanceof TerminalSafeOutputStream terminal) {
                terminal.end();
            }
            out.flush();
        } catch (IOException e) {
            throw Output.failure(e);
        }
    }

    @Override
    public void close() {
        try {
            temporary.close();
        } catch (IOException e) {
            throw new CommandFailed("cannot remove the temporary folder " + folder + ": " + FileProblems.text(e));
        }
    }
}
