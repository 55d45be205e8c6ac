package dev.starling.testbed;

import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * Runs a slow operation, such as a ping, for many peers, with one worker thread per hundred operations. Run in
 * sequence, a thousand round trips of 150 ms would take minutes, during which all peers must be kept alive.
 */
final class ParallelRunner {
    private static final int EACH = 100;

    private final World world;

    ParallelRunner(World world) {
        this.world = world;
    }

    /**
     * Runs all operations and waits for them.
     *
     * @param most the maximum duration of one operation
     * @param each is called once with each index from 0 to count − 1
     */
    void run(int count, Duration most, IntConsumer each) {
        AtomicInteger next = new AtomicInteger();
        Runnable worker = () -> {
            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                each.accept(i);
            }
        };
        int workers = Math.ceilDiv(count, EACH);
        if (workers == 1) {
            worker.run();
            return;
        }
        List<Pending<Boolean>> ended = new ArrayList<>();
        for (int i = 0; i < workers; i++) {
            Pending<Boolean> end = world.pending();
            ended.add(end);
            world.spawn("turns", () -> {
                try {
                    worker.run();
                } finally {
                    end.complete(true);
                }
            });
        }
        for (Pending<Boolean> end : ended) {
            // The wait continues while the workers still begin further operations.
            int begun;
            do {
                begun = next.get();
            } while (end.await(most.multipliedBy(EACH)).isEmpty() && next.get() > begun);
        }
    }
}
