package dev.starling.cli.topic;

import dev.starling.cli.frame.Durations;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reports when the process did not run for a while, as after SIGSTOP or a computer's sleep. Neighbours drop the messages for a peer that
 * does not read, and gossipsub does not tell that peer: sequence numbers span all of an author's topics, or are random.
 */
final class SuspensionWatch implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration REPORTED_FROM = Duration.ofSeconds(2);

    private final LongSupplier epochMs;
    private final Consumer<String> notes;
    private final Pending<Boolean> closed;
    private long checkedMs;

    /**
     * Starts watching.
     *
     * @param epochMs the wall clock, because the monotonic clock stops while a computer sleeps
     */
    SuspensionWatch(World world, LongSupplier epochMs, Consumer<String> notes) {
        this.epochMs = epochMs;
        this.notes = notes;
        closed = world.pending();
        checkedMs = epochMs.getAsLong();
        world.spawn("suspension watch", () -> {
            while (closed.await(INTERVAL).isEmpty()) {
                check();
            }
        });
    }

    private synchronized void check() {
        Duration gap = Duration.ofMillis(epochMs.getAsLong() - checkedMs);
        if (gap.compareTo(REPORTED_FROM) >= 0) {
            notes.accept("this process was suspended for about " + Durations.text(Duration.ofSeconds(gap.toSeconds()))
                    + "; messages that were published meanwhile may be missing, because a topic keeps no history");
        }
        checkedMs = epochMs.getAsLong();
    }

    @Override
    public void close() {
        closed.complete(true);
        check();
    }
}
