package dev.starling.internal.host.netcheck;

import dev.starling.peer.World;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Waits for the conditions of a check.
 *
 * @param checkCancelled called regularly during a wait, which it ends by throwing
 */
record Waiter(World world, Duration timeout, Runnable checkCancelled) {
    private static final Duration SLICE = Duration.ofMillis(50);

    /** Blocks until the condition holds or the timeout has passed, and returns the condition's last value. */
    boolean until(BooleanSupplier condition) {
        Duration end = world.elapsed().plus(timeout);
        while (!condition.getAsBoolean()) {
            if (world.elapsed().compareTo(end) >= 0) {
                return false;
            }
            checkCancelled.run();
            world.sleep(SLICE);
        }
        return true;
    }
}
