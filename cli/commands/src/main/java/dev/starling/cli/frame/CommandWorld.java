package dev.starling.cli.frame;

import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.function.Supplier;

/** The world of a command that opens no peer, with waits that Ctrl-C ends. */
public record CommandWorld(World world, StopSignal stop) implements AutoCloseable {
    private static final Duration LONG = Duration.ofDays(3650);

    /** Installs the signal handlers, and opens a world whose problems become notes. */
    public static CommandWorld open(Shell shell, Console console) {
        StopSignal stop = shell.handleSignals();
        return new CommandWorld(shell.worlds().open(console::note), stop);
    }

    /** Waits for a result without a timeout. */
    public <T> T await(String what, Pending<T> pending) {
        return await(what, () -> pending.await(LONG).orElseThrow());
    }

    /** Runs a {@link StoppableCall}. */
    public <T> T await(String what, Supplier<T> blocking) {
        return StoppableCall.of(world, stop, what, blocking);
    }

    @Override
    public void close() {
        world.close();
    }
}
