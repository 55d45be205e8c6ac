package dev.starling.cli.frame;

import dev.starling.internal.store.disk.HomeFolder;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;

/**
 * The streams and environment of one run of the program. Tests supply their own.
 *
 * @param out stdout, unbuffered
 * @param err stderr, unbuffered
 * @param environment the environment variables
 * @param outIsTerminal whether stdout is a terminal
 * @param errIsTerminal whether stderr is a terminal
 * @param worlds the access to the network, the terminal and signals
 * @param statusLine the progress line, which each write to the terminal erases
 */
public record Shell(
        InputStream in,
        OutputStream out,
        OutputStream err,
        Map<String, String> environment,
        boolean outIsTerminal,
        boolean errIsTerminal,
        CommandEnvironment worlds,
        StatusLine statusLine) {
    public Shell {
        out = outIsTerminal ? statusLine.wrapTerminal(out) : out;
        err = statusLine.wrapTerminal(err);
    }

    /** Creates a shell with a status line on {@code err}. */
    public Shell(
            InputStream in,
            OutputStream out,
            OutputStream err,
            Map<String, String> environment,
            boolean outIsTerminal,
            boolean errIsTerminal,
            CommandEnvironment worlds) {
        this(in, out, err, environment, outIsTerminal, errIsTerminal, worlds, new StatusLine(err, errIsTerminal));
    }

    /** Returns stdout for results. Unlike a file's content, they also erase the status line if stdout is a pipe. */
    OutputStream outForResults() {
        return outIsTerminal ? out : statusLine.wrapPipe(out);
    }

    /** Returns stdout for a remote peer's bytes: a new {@link TerminalSafeOutputStream} on a terminal, and otherwise {@link #out}. */
    public OutputStream outForRemoteBytes() {
        return outIsTerminal ? new TerminalSafeOutputStream(out) : out;
    }

    /** Returns an environment variable, or an empty string if it is not set. */
    public String variable(String name) {
        return environment.getOrDefault(name, "");
    }

    /**
     * Parses a path that the user has written, and expands a leading {@code ~}.
     *
     * @throws CommandFailed if the path is invalid
     */
    public Path path(String text) {
        try {
            return HomeFolder.expand(text, environment);
        } catch (InvalidPathException e) {
            throw new CommandFailed("\"" + text + "\" is not a valid path: " + e.getReason());
        }
    }

    /** Installs the handlers of the termination signals, and returns their receiver. */
    public StopSignal handleSignals() {
        StopSignal stop = new StopSignal();
        worlds.signalsTo(stop);
        return stop;
    }
}
