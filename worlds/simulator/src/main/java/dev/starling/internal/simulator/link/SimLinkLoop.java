package dev.starling.internal.simulator.link;

import dev.starling.core.Env;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.internal.simulator.time.HostClock;
import dev.starling.internal.simulator.time.SimEvent;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.internal.simulator.time.VirtualTime;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One event loop of a simulated peer, which runs on the simulator's queue and has its own random stream. If a peer has
 * several loops, tasks submitted from one to another get a random delay.
 */
public final class SimLinkLoop implements LinkLoop {
    private final VirtualTime time;
    private final @Nullable SimProcess process;
    private final RandomGenerator random;
    private final HostClock clock;
    private @Nullable LongSupplier lagNs;
    private long lastNs;
    private int queued;
    private boolean running;
    private boolean closed;

    public SimLinkLoop(VirtualTime time, @Nullable SimProcess process, SplittableRandom random) {
        this.process = process;
        clock = process == null ? new HostClock() : process.clock();
        this.time = time;
        this.random = time.context().handshakeKeys().attachTo(random);
    }

    /** Sets the source of delays for tasks submitted from other loops. Tasks remain in order. */
    public void setLag(LongSupplier by) {
        lagNs = by;
    }

    /** Discards all pending and future tasks. */
    public void close() {
        closed = true;
    }

    @Override
    public void execute(Runnable task) {
        LongSupplier lag = lagNs;
        long nowNs = time.nowNs();
        if (lag != null) {
            lastNs = Math.max(lastNs, nowNs + (running ? 0 : lag.getAsLong()));
        }
        queued++;
        time.at(Math.max(nowNs, lastNs), () -> {
            queued--;
            runIfOpen(task);
        });
    }

    /** Like {@link #execute}, but without an event if neither the simulation nor this loop has anything in progress. */
    void inspect(Runnable reader) {
        if (time.inEvent() || queued > 0) {
            execute(reader);
        } else {
            runIfOpen(reader);
        }
    }

    private void runIfOpen(Runnable task) {
        if (clock.suspended()) {
            clock.whenAwake(() -> runIfOpen(task));
        } else if (!closed) {
            run(task);
        }
    }

    /** Runs a task immediately as if on this loop. The simulator's own events belong to no loop. */
    public void run(Runnable task) {
        if (clock.suspended()) {
            clock.whenAwake(() -> run(task));
            return;
        }
        boolean before = running;
        running = true;
        SimProcess caller = time.context().switchProcess(process);
        try {
            task.run();
        } finally {
            running = before;
            time.context().switchProcess(caller);
        }
    }

    /** Wraps a link handler so that it is called on this loop. */
    public LinkHandler onThisLoop(LinkHandler handler) {
        return new LoopBoundHandler(handler);
    }

    private final class LoopBoundHandler implements LinkHandler {
        private final LinkHandler user;

        LoopBoundHandler(LinkHandler user) {
            this.user = user;
        }

        @Override
        public void received(ByteBuffer data) {
            run(() -> user.received(data));
        }

        @Override
        public void pause() {
            run(user::pause);
        }

        @Override
        public void sent(int bytes) {
            run(() -> user.sent(bytes));
        }

        @Override
        public void ended() {
            run(user::ended);
        }

        @Override
        public void closed(String code, String reason) {
            run(() -> user.closed(code, reason));
        }
    }

    @Override
    public boolean inLoop() {
        return (lagNs == null ? time.inEvent() : running) && !SimHandler.isHandler();
    }

    @Override
    public long nowNs() {
        return clock.monotonicNs(time.nowNs());
    }

    @Override
    public long epochMs() {
        return clock.epochMs(time.epochMs());
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Timer timer(Runnable task) {
        return new SimTimer(task);
    }

    /**
     * A timer with at most one queued event, unless its deadline is moved earlier. A later deadline is only recorded.
     */
    private final class SimTimer implements Timer, SimEvent {
        private final Runnable task;
        private long deadlineNs = Env.NEVER;
        private long pendingNs = Env.NEVER;

        SimTimer(Runnable task) {
            this.task = task;
        }

        @Override
        public void at(long value) {
            deadlineNs = value;
            arm();
        }

        private void arm() {
            if (deadlineNs == Env.NEVER || closed) {
                return;
            }
            long due = clock.dueNs(deadlineNs, time.nowNs());
            if (due < pendingNs) {
                pendingNs = due;
                time.schedule(due, this);
            }
        }

        @Override
        public void fire() {
            if (pendingNs != time.nowNs()) {
                return;
            }
            pendingNs = Env.NEVER;
            if (closed || clock.suspended() || deadlineNs > nowNs()) {
                clock.whenAwake(this::arm);
                return;
            }
            deadlineNs = Env.NEVER;
            time.noteTask(process);
            run(task);
        }
    }
}
