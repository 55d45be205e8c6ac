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
 * An overlay that somebody looks at: a round after the other, what was asked for between two of them, and virtual time that
 * passes no faster than time does. {@link #ask} is for any thread, everything else for the one that drives the world.
 */
public final class LiveOverlay {
    private static final int WAITING_MAX = 100;

    private record Asked(String line, CompletableFuture<String> answer) {}

    private final World world;
    private final Queue<Asked> asked = new LinkedBlockingQueue<>(WAITING_MAX);
    private long beganNs = System.nanoTime();

    /** In a world that has begun. */
    public LiveOverlay(World world) {
        this.world = world;
    }

    /** Asks for something, as {@link OverlayControl} reads it; the answer is what was done, or fails with the reason. */
    public CompletableFuture<String> ask(String line) {
        Asked wish = new Asked(line, new CompletableFuture<>());
        if (!asked.offer(wish)) {
            wish.answer.completeExceptionally(
                    new IllegalArgumentException(WAITING_MAX + " commands are waiting already; try again later"));
        }
        return wish.answer;
    }

    /** Holds virtual time back to the pace of time; for the job to call while it waits. */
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
     * Runs rounds until it is told to stop.
     *
     * @param events what happens by itself before a round, by its number from 1 on, as lines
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

    /** The same, and goes on after an event that cannot be done, as when whoever watches has killed its peer before. */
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
            for (Asked wish = asked.poll(); wish != null; wish = asked.poll()) {
                try {
                    wish.answer.complete(job.obey(OverlayControl.parse(wish.line)));
                } catch (IllegalArgumentException e) {
                    wish.answer.completeExceptionally(e);
                }
            }
            job.round();
        }
        for (Asked wish = asked.poll(); wish != null; wish = asked.poll()) {
            wish.answer.completeExceptionally(new IllegalArgumentException("the overlay has ended"));
        }
    }
}
