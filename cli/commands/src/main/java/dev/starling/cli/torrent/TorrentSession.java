package dev.starling.cli.torrent;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.function.Supplier;

/** The world of a torrent command, with waits that Ctrl-C ends. */
record TorrentSession(World world, StopSignal stop) implements AutoCloseable {
    private static final Duration LONG = Duration.ofDays(3650);

    static TorrentSession open(Shell shell, Console console) {
        StopSignal stop = new StopSignal();
        shell.worlds().signalsTo(stop);
        return new TorrentSession(shell.worlds().open(console::note), stop);
    }

    /** Converts a failure of the library, and adds the option or command that its remedy needs. */
    static CommandFailed failure(Console console, PeerException cause) {
        String message = String.valueOf(cause.getMessage());
        if (Subcode.PROXY_BYPASSED.is(cause)) {
            return new CommandFailed(message + console.advice(" with ", "--bypass-proxy", ""));
        }
        if (Subcode.UNUSABLE_TARGET.is(cause)) {
            return new CommandFailed(message + console.advice(" with ", "--output", ""));
        }
        return new CommandFailed(
                Subcode.INVALID_TORRENT.is(cause)
                        ? message + ", or create one with 'starling torrent create'"
                        : message);
    }

    /** Waits for a result without a timeout. */
    <T> T await(String what, Pending<T> pending) {
        return await(what, () -> pending.await(LONG).orElseThrow());
    }

    <T> T await(String what, Supplier<T> blocking) {
        return StoppableCall.of(world, stop, what, blocking);
    }

    @Override
    public void close() {
        world.close();
    }
}
