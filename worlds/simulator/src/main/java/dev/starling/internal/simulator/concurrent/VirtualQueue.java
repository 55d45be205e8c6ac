package dev.starling.internal.simulator.concurrent;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.starling.internal.simulator.handler.HandlerScheduler;
import java.util.AbstractQueue;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A bounded FIFO queue that blocks in virtual time. */
public final class VirtualQueue<E> extends AbstractQueue<E> implements BlockingQueue<E> {
    /** Holds the elements, validates arguments and provides weakly consistent iterators. Its blocking methods are not used. */
    private final BlockingQueue<E> items;

    private final VirtualMonitor changed;

    public VirtualQueue(HandlerScheduler scheduler, int capacity) {
        items = new LinkedBlockingQueue<>(capacity);
        changed = new VirtualMonitor(scheduler);
    }

    @Override
    public boolean offer(E item) {
        changed.signal();
        return items.offer(item);
    }

    @Override
    public boolean offer(E item, long timeout, TimeUnit unit) throws InterruptedException {
        Objects.requireNonNull(item, "item");
        VirtualMonitor.checkInterrupt();
        return changed.await(() -> remainingCapacity() > 0, unit.toNanos(timeout)) && offer(item);
    }

    @Override
    public void put(E item) throws InterruptedException {
        offer(item, VirtualMonitor.FOREVER, NANOSECONDS);
    }

    @Override
    public @Nullable E poll() {
        changed.signal();
        return items.poll();
    }

    @Override
    public @Nullable E poll(long timeout, TimeUnit unit) throws InterruptedException {
        VirtualMonitor.checkInterrupt();
        return changed.await(() -> !isEmpty(), unit.toNanos(timeout)) ? poll() : null;
    }

    @Override
    public E take() throws InterruptedException {
        return Objects.requireNonNull(poll(VirtualMonitor.FOREVER, NANOSECONDS));
    }

    @Override
    public @Nullable E peek() {
        return items.peek();
    }

    @Override
    public int size() {
        return items.size();
    }

    @Override
    public int remainingCapacity() {
        return items.remainingCapacity();
    }

    @Override
    public int drainTo(Collection<? super E> target) {
        return drainTo(target, Integer.MAX_VALUE);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // The contract is about identity.
    public int drainTo(Collection<? super E> target, int countMax) {
        if (target == this) {
            throw new IllegalArgumentException("a queue cannot be drained into itself");
        }
        changed.signal();
        return items.drainTo(target, countMax);
    }

    @Override
    public Iterator<E> iterator() {
        Iterator<E> inner = items.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return inner.hasNext();
            }

            @Override
            public E next() {
                return inner.next();
            }

            @Override
            public void remove() {
                inner.remove();
                changed.signal();
            }
        };
    }
}
