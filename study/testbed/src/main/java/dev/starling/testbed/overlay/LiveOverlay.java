package dev.starling.testbed.overlay;

import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * Runs an overlay interactively: rounds follow each other, commands are executed between rounds, and virtual time
 * advances no faster than real time. {@link #ask} is thread-safe; only the driving thread may call the other methods.
 */
public final class LiveOverlay {
    private static final int WAITING_MAX = 100;

    private record PendingCommand(String line, CompletableFuture<String> answer) {}

    private final World world;
    private final Queue<PendingCommand> asked = new LinkedBlockingQueue<>(WAITING_MAX);
    private long beganNs = System.nanoTime();

    /** Creates a runner for a started world. */
    public LiveOverlay(World world) {
        this.world = world;
    }

    /**
     * Queues a command in the syntax of {@link OverlayControl}. The future completes with a description of its effect,
     * or fails with the reason.
     */
    public CompletableFuture<String> ask(String line) {
        PendingCommand command = new PendingCommand(line, new CompletableFuture<>());
        if (!asked.offer(command)) {
            command.answer.completeExceptionally(
                    new IllegalArgumentException(WAITING_MAX + " commands are waiting already; try again later"));
        }
        return command.answer;
    }

    /** Throttles virtual time to real time. The job calls this while it waits. */
    public void keepPace() {
        if (world instanceof SimulatedWorld) {
            long aheadNs = world.elapsed().toNanos() - (System.nanoTime() - beganNs);
            if (aheadNs > 0) {
                LockSupport.parkNanos(aheadNs);
            } else {
                beganNs -= aheadNs;
            }
        }
    }

    /**
     * Runs rounds until {@code stopped} returns true.
     *
     * @param events returns the scripted command lines to execute before a round, numbered from 1
     */
    public void run(OverlayJob job, IntFunction<? extends Iterable<String>> events, BooleanSupplier stopped) {
        run(
                job,
                events,
                (line, why) -> {
                    throw why;
                },
                stopped);
    }

    /**
     * Runs rounds, and continues after a scripted command that fails, for example because the user has already killed
     * its peer.
     */
    public void run(
            OverlayJob job,
            IntFunction<? extends Iterable<String>> events,
            BiConsumer<String, IllegalArgumentException> refused,
            BooleanSupplier stopped) {
        for (int round = 1; !stopped.getAsBoolean(); round++) {
            for (String line : events.apply(round)) {
                try {
                    job.obey(OverlayControl.parse(line));
                } catch (IllegalArgumentException e) {
                    refused.accept(line, e);
                }
            }
            for (PendingCommand command = asked.poll(); command != null; command = asked.poll()) {
                try {
                    command.answer.complete(job.obey(OverlayControl.parse(command.line)));
                } catch (IllegalArgumentException e) {
                    command.answer.completeExceptionally(e);
                }
            }
            job.round();
        }
        for (PendingCommand command = asked.poll(); command != null; command = asked.poll()) {
            command.answer.completeExceptionally(new IllegalArgumentException("the overlay has ended"));
        }
    }
}
