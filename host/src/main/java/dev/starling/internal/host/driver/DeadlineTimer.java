package dev.starling.internal.host.driver;

import dev.starling.core.Env;
import dev.starling.peer.protocol.LinkLoop;
import java.util.function.LongSupplier;

/**
 * Ticks a machine when its deadline is reached. Deadlines change with every input and usually move later. The
 * underlying timer is therefore only ever moved earlier, and the deadline is checked again when it fires.
 */
public final class DeadlineTimer {
    private final LinkLoop loop;
    private final LongSupplier deadlineNs;
    private final Runnable tick;
    private final LinkLoop.Timer timer;
    private long armedNs = Env.NEVER;
    private boolean stopped;

    public DeadlineTimer(LinkLoop loop, LongSupplier deadlineNs, Runnable tick) {
        this.loop = loop;
        this.deadlineNs = deadlineNs;
        this.tick = tick;
        timer = loop.timer(this::due);
    }

    /** Checks the machine's deadline. Call this after each input. */
    public void update() {
        long next = deadlineNs.getAsLong();
        if (next < armedNs && !stopped) {
            armedNs = next;
            timer.at(next);
        }
    }

    private void due() {
        armedNs = Env.NEVER;
        if (loop.nowNs() >= deadlineNs.getAsLong()) {
            tick.run();
        }
        update();
    }

    /**
     * Stops the timer permanently. A machine that gets no more input retains its last deadline, which would otherwise
     * fire forever.
     */
    public void stop() {
        stopped = true;
        armedNs = Env.NEVER;
        timer.at(Env.NEVER);
    }
}
