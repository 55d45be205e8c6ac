package dev.starling.internal.simulator.handler;

import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.simulator.time.VirtualTime;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A wait point in virtual time. A handler yields to the event loop while it waits, and the driving thread runs the
 * event loop.
 */
public final class VirtualWaitPoint implements WaitPoint {
    private final VirtualTime time;
    private final HandlerScheduler scheduler;
    private final List<SimHandler> waiting = new ArrayList<>(1);

    private final @Nullable WaitScope scope;

    public VirtualWaitPoint(VirtualTime time, HandlerScheduler scheduler) {
        this(time, scheduler, null);
    }

    /** Creates a point whose waits end when the scope is closed. */
    public VirtualWaitPoint(VirtualTime time, HandlerScheduler scheduler, @Nullable WaitScope scope) {
        this.scope = scope;
        this.time = time;
        this.scheduler = scheduler;
    }

    @Override
    public boolean await(BooleanSupplier done, Duration timeout) {
        if (done.getAsBoolean()) {
            return true;
        }
        WaitScope owner = scope;
        if (owner == null) {
            return block(done, timeout);
        }
        if (owner.enter(this, timeout)) {
            try {
                block(() -> owner.isClosed() || done.getAsBoolean(), timeout);
            } finally {
                owner.leave(this);
            }
        }
        return done.getAsBoolean();
    }

    private boolean block(BooleanSupplier done, Duration timeout) {
        SimHandler self = SimHandler.current(scheduler);
        if (self == null) {
            return scheduler.drive(() -> time.runUntil(done, timeout));
        }
        long deadlineNs = time.after(timeout);
        if (deadlineNs != Long.MAX_VALUE) {
            deadlineNs -= time.nowNs() - time.localNs();
            time.context().clock().schedule(time, deadlineNs, () -> wake(self));
        }
        while (!done.getAsBoolean() && time.localNs() < deadlineNs) {
            if (Thread.currentThread().isInterrupted()) {
                throw new PeerException(PeerException.Code.INTERRUPTED, "the thread was interrupted while it waited");
            }
            waiting.add(self);
            try {
                self.pause();
            } finally {
                waiting.remove(self);
            }
        }
        return done.getAsBoolean();
    }

    private void wake(SimHandler handler) {
        if (waiting.remove(handler)) {
            scheduler.run(handler);
        }
    }

    @Override
    public void signal() {
        time.context().checkThread();
        for (SimHandler handler : waiting) {
            time.at(time.nowNs(), () -> wake(handler));
        }
    }
}
