package dev.starling.internal.simulator.concurrent;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.starling.internal.simulator.handler.HandlerScheduler;
import java.util.ArrayDeque;
import java.util.Date;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** A reentrant lock that blocks in virtual time. Like the JDK's default lock, it is not fair. */
public final class VirtualLock implements Lock {
    private final HandlerScheduler scheduler;
    private final VirtualMonitor released;
    private @Nullable Thread owner;
    private int holds;

    public VirtualLock(HandlerScheduler scheduler) {
        this.scheduler = scheduler;
        released = new VirtualMonitor(scheduler);
    }

    @Override
    public void lock() {
        while (!tryLock()) {
            released.awaitUninterruptibly(() -> owner == null);
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        tryLock(VirtualMonitor.FOREVER, NANOSECONDS);
    }

    @Override
    public boolean tryLock() {
        if (owner != null && !owner.equals(Thread.currentThread())) {
            return false;
        }
        owner = Thread.currentThread();
        holds++;
        return true;
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        VirtualMonitor.checkInterrupt();
        return tryLock() || (released.await(() -> owner == null, unit.toNanos(time)) && tryLock());
    }

    @Override
    public void unlock() {
        release(1);
    }

    @Override
    public Condition newCondition() {
        return new VirtualCondition();
    }

    private void requireOwner() {
        if (!Thread.currentThread().equals(owner)) {
            throw new IllegalMonitorStateException("the calling thread does not hold this lock");
        }
    }

    private void release(int count) {
        requireOwner();
        holds -= count;
        if (holds == 0) {
            owner = null;
            released.signal();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // The loop is the caller's.
    private final class VirtualCondition implements Condition {
        private final Deque<Thread> waiters = new ArrayDeque<>();
        private final VirtualMonitor signalled = new VirtualMonitor(scheduler);

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            VirtualMonitor.checkInterrupt();
            Thread self = Thread.currentThread();
            int held = beginWaiting();
            try {
                return signalled.await(() -> !waiters.contains(self), unit.toNanos(time));
            } finally {
                endWaiting(held);
            }
        }

        @Override
        public void awaitUninterruptibly() {
            Thread self = Thread.currentThread();
            int held = beginWaiting();
            try {
                signalled.awaitUninterruptibly(() -> !waiters.contains(self));
            } finally {
                endWaiting(held);
            }
        }

        @Override
        public void await() throws InterruptedException {
            await(VirtualMonitor.FOREVER, NANOSECONDS);
        }

        @Override
        public long awaitNanos(long timeoutNs) throws InterruptedException {
            long beganNs = scheduler.time().localNs();
            await(timeoutNs, NANOSECONDS);
            return Math.max(timeoutNs, 0) - (scheduler.time().localNs() - beganNs);
        }

        @Override
        public boolean awaitUntil(Date deadline) throws InterruptedException {
            return await(
                    deadline.toInstant().toEpochMilli()
                            - scheduler
                                    .time()
                                    .context()
                                    .clock()
                                    .epochMs(scheduler.time().epochMs()),
                    MILLISECONDS);
        }

        @Override
        public void signal() {
            requireOwner();
            waiters.poll();
            signalled.signal();
        }

        @Override
        public void signalAll() {
            requireOwner();
            waiters.clear();
            signalled.signal();
        }

        private int beginWaiting() {
            int held = holds;
            release(held);
            waiters.add(Thread.currentThread());
            return held;
        }

        private void endWaiting(int held) {
            waiters.remove(Thread.currentThread());
            lock();
            holds = held;
        }
    }
}
