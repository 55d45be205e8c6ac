package dev.starling.peer.host;

import dev.starling.peer.protocol.Inbox;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A handler with a bounded queue and a thread of its own: one message at a time, so that the handler may block; the
 * newest is dropped and counted when it does not keep up. A handler that throws is reported by the world, and goes on
 * with the next message.
 */
public final class Mailbox<T> implements Inbox<T> {
    private static final int QUEUED_MAX = 4096;
    /** Of those that have a weight, beyond the first. */
    private static final long QUEUED_BYTES_MAX = 16 << 20;

    private static final Duration LONG = Duration.ofDays(3650);

    private final WorldDriver driver;
    private final String name;
    private final Consumer<? super T> handler;
    private final WaitPoint waitPoint;
    private final ToIntFunction<? super T> bytesOf;
    private final Consumer<? super Mailbox<T>> onClose;
    private final Deque<T> queue = new ArrayDeque<>();
    private long queuedBytes;
    /** Places beyond the usual ones, until the queue is empty. */
    private int granted;

    private long dropped;
    private boolean closed;

    /** For things of little weight. */
    public Mailbox(WorldDriver driver, String name, Consumer<? super T> handler, Consumer<? super Mailbox<T>> onClose) {
        this(driver, name, handler, thing -> 0, onClose);
    }

    /** @param bytesOf what one thing weighs while it waits */
    public Mailbox(
            WorldDriver driver,
            String name,
            Consumer<? super T> handler,
            ToIntFunction<? super T> bytesOf,
            Consumer<? super Mailbox<T>> onClose) {
        this.bytesOf = bytesOf;
        this.driver = driver;
        this.name = name;
        this.handler = handler;
        this.onClose = onClose;
        waitPoint = driver.waitPoint();
        driver.spawn(name, this::run);
    }

    @Override
    public void put(T message) {
        synchronized (queue) {
            if (closed) {
                return;
            }
            int bytes = bytesOf.applyAsInt(message);
            if (queue.size() >= QUEUED_MAX + granted || (!queue.isEmpty() && queuedBytes + bytes > QUEUED_BYTES_MAX)) {
                dropped++;
                return;
            }
            queuedBytes += bytes;
            queue.add(message);
        }
        waitPoint.signal();
    }

    /** Queues something that is not dropped and takes nobody's place; the caller keeps their number bounded. */
    public void keep(T message) {
        synchronized (queue) {
            if (closed) {
                return;
            }
            granted++;
            queuedBytes += bytesOf.applyAsInt(message);
            queue.add(message);
        }
        waitPoint.signal();
    }

    private void run() {
        while (true) {
            waitPoint.await(this::somethingToDo, LONG);
            T message = take();
            if (message == null) {
                return;
            }
            handle(message);
        }
    }

    private void handle(T message) {
        boolean returned = false;
        try {
            handler.accept(message);
            returned = true;
        } finally {
            if (!returned) {
                // What was thrown ends this thread, and with it the world learns of it. The next message has another.
                driver.spawn(name, this::run);
            }
        }
    }

    private boolean somethingToDo() {
        synchronized (queue) {
            return closed || !queue.isEmpty();
        }
    }

    private @Nullable T take() {
        synchronized (queue) {
            T next = closed ? null : queue.poll();
            queuedBytes -= next == null ? 0 : bytesOf.applyAsInt(next);
            granted = queue.isEmpty() ? 0 : granted;
            return next;
        }
    }

    @Override
    public long dropped() {
        synchronized (queue) {
            return dropped;
        }
    }

    @Override
    public void close() {
        synchronized (queue) {
            if (closed) {
                return;
            }
            closed = true;
            queue.clear();
        }
        waitPoint.signal();
        onClose.accept(this);
    }
}
