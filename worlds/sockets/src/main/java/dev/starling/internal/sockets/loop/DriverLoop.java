package dev.starling.internal.sockets.loop;

import dev.starling.core.Env;
import dev.starling.internal.sockets.udp.WorldClock;
import dev.starling.peer.protocol.LinkLoop;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One driver's view of a shared event loop. After the driver is closed, none of its tasks or timers run. */
public final class DriverLoop implements LinkLoop {
    /** The driver whose tasks run on the loop. */
    public interface Owner {
        /** Tests whether the driver is closed, so that its tasks and timers must not run. */
        boolean isClosed();

        /** Reports an exception that a task has thrown. */
        void failed(String text, Throwable cause);
    }

    private final EventLoop io;
    private final EventLoops.Loop loop;
    private final WorldClock clock;
    private final Owner driver;

    /** Creates a driver's view of a loop. */
    public DriverLoop(EventLoops.Loop loop, WorldClock clock, Owner driver) {
        this.loop = loop;
        this.clock = clock;
        this.driver = driver;
        io = loop.io();
    }

    /** Returns Netty's loop, for work that must run even while the driver is closing. */
    public EventLoop io() {
        return io;
    }

    @Override
    public void execute(Runnable task) {
        submit(() -> run(task));
    }

    /** Queues an internal task. Returns false if the thread has ended. */
    public boolean submit(Runnable task) {
        try {
            io.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    private void run(Runnable task) {
        if (driver.isClosed()) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            driver.failed("a task on the loop of a peer's links threw", e);
        }
    }

    /**
     * Counts the latch down after the queued tasks have run and the loop has polled for I/O again. The JDK releases a
     * closed socket only then.
     */
    public void afterNextPoll(CountDownLatch done) {
        // A scheduled task, even one without delay, runs in a later iteration of the loop.
        if (!submit(() -> io.schedule(done::countDown, 0, TimeUnit.NANOSECONDS))) {
            done.countDown();
        }
    }

    @Override
    public boolean inLoop() {
        return io.inEventLoop();
    }

    @Override
    public long nowNs() {
        return clock.nowNs();
    }

    @Override
    public long epochMs() {
        return clock.epochMs();
    }

    @Override
    public RandomGenerator random() {
        return loop.random();
    }

    @Override
    public Timer timer(Runnable task) {
        return new LoopTimer(task);
    }

    @Override
    public String toString() {
        return "starling-io-" + loop.number();
    }

    /**
     * A timer with at most one entry in the loop's queue. Postponing it, as an idle timeout does for each packet,
     * leaves the queue alone: the entry fires early and reschedules itself.
     */
    private final class LoopTimer implements Timer, Runnable {
        private final Runnable task;
        private long deadlineNs = Env.NEVER;
        private long entryNs;
        private @Nullable Future<?> entry;

        LoopTimer(Runnable task) {
            this.task = task;
        }

        @Override
        public void at(long deadline) {
            deadlineNs = deadline;
            if (deadline == Env.NEVER) {
                cancelEntry();
            } else if (entry == null || deadline < entryNs) {
                cancelEntry();
                schedule();
            }
        }

        private void schedule() {
            entryNs = deadlineNs;
            long nowNs = clock.nowNs();
            long delayNs = entryNs <= nowNs ? 0 : entryNs - nowNs;
            try {
                entry = io.schedule(this, delayNs, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                entry = null;
            }
        }

        private void cancelEntry() {
            Future<?> waiting = entry;
            if (waiting != null) {
                waiting.cancel(false);
                entry = null;
            }
        }

        @Override
        public void run() {
            entry = null;
            if (deadlineNs == Env.NEVER || driver.isClosed()) {
                return;
            }
            if (clock.nowNs() < deadlineNs) {
                schedule();
                return;
            }
            deadlineNs = Env.NEVER;
            DriverLoop.this.run(task);
        }
    }
}
