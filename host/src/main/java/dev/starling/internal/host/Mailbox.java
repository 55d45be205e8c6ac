package dev.starling.internal.host;

import dev.starling.peer.DrainReport;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Inbox;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue with a dedicated thread that calls a handler with one message at a time, so the handler may block. If
 * the queue is full or draining, new messages are dropped and counted. If the handler throws, the world reports the exception, and
 * the handler continues with the next message. This class is thread-safe.
 */
public final class Mailbox<T> implements Inbox<T> {
    /** The limit for the number of queued messages. */
    public static final int QUEUED_MAX = 4096;

    /** The limit for the total size of the queued messages. A single message may exceed it. */
    private static final long QUEUED_BYTES_MAX = 16 << 20;

    private static final Duration FOREVER = Duration.ofDays(3650);

    /** The time for which a loss waits for the listener, which its caller can set only after subscribing. */
    private static final Duration LISTENER_WAIT = Duration.ofSeconds(1);

    /** @param certain whether it is reported even without a listener */
    private record Loss(PeerException cause, boolean certain) {}

    private final WorldDriver driver;
    private final String name;
    private final Consumer<? super T> handler;
    private final WaitPoint waitPoint;
    private final ToIntFunction<? super T> bytesOf;
    private final Consumer<? super Mailbox<T>> onClose;
    private final Deque<T> queue = new ArrayDeque<>();
    private long queuedBytes;
    /** The extra capacity for messages added with {@link #putWithoutLimit}, which lasts until the queue is empty. */
    private int extraCapacity;

    private long dropped;
    private boolean draining;
    private boolean closed;
    /** The thread that is running the handler. */
    private @Nullable Thread handling;

    // The queue's monitor guards the following fields.
    /** The loss that the handler's thread reports next. */
    private @Nullable Loss loss;

    private int messagesBeforeLoss;
    private @Nullable Consumer<PeerException> failureListener;
    /** The latest failure that the handler's thread has reported. */
    private @Nullable PeerException failure;

    private boolean hasThrown;

    /** Creates a queue that is limited only by the number of messages, and starts its thread. */
    public Mailbox(WorldDriver driver, String name, Consumer<? super T> handler, Consumer<? super Mailbox<T>> onClose) {
        this(driver, name, handler, message -> 0, onClose);
    }

    /**
     * Creates a queue and starts its thread.
     *
     * @param handler called on the queue's own thread
     * @param bytesOf returns the size of a message in bytes; called on the producer's thread and on the queue's thread
     * @param onClose called once, on the thread that closes the queue
     */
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
        putOrElse(message, () -> {});
    }

    /** Queues a message like {@link #put}, and runs {@code onFull} if it is dropped because the queue is full. That must not block. */
    public void putOrElse(T message, Runnable onFull) {
        synchronized (queue) {
            if (refuses()) {
                return;
            }
            int bytes = bytesOf.applyAsInt(message);
            if (queue.size() >= QUEUED_MAX + extraCapacity
                    || (!queue.isEmpty() && queuedBytes + bytes > QUEUED_BYTES_MAX)) {
                dropped++;
                onFull.run();
                return;
            }
            queuedBytes += bytes;
            queue.add(message);
        }
        waitPoint.signal();
    }

    /**
     * Queues a message that a full queue does not drop, and that does not count towards the limit on the number of messages.
     * The caller must bound the number of such messages.
     */
    public void putWithoutLimit(T message) {
        synchronized (queue) {
            if (refuses()) {
                return;
            }
            extraCapacity++;
            queuedBytes += bytesOf.applyAsInt(message);
            queue.add(message);
        }
        waitPoint.signal();
    }

    /** Returns whether the queue takes no more messages, and counts the message if the reason is a drain. */
    private boolean refuses() {
        if (draining && !closed) {
            dropped++;
        }
        return draining || closed;
    }

    @Override
    public void reportLoss(Supplier<PeerException> cause) {
        queueLoss(cause, /* certain= */ true);
    }

    /** Like {@link #reportLoss} for a message that may still arrive, so only a listener is told. */
    public void reportPossibleLoss(Supplier<PeerException> cause) {
        queueLoss(cause, /* certain= */ false);
    }

    private void queueLoss(Supplier<PeerException> cause, boolean certain) {
        synchronized (queue) {
            if (draining || closed || (loss != null && (loss.certain() || !certain))) {
                return;
            }
            loss = new Loss(cause.get(), certain);
            messagesBeforeLoss = queue.size();
        }
        waitPoint.signal();
    }

    @Override
    public void onFailure(Consumer<PeerException> listener) {
        PeerException earlier;
        synchronized (queue) {
            failureListener = listener;
            earlier = failure;
        }
        if (earlier != null) {
            waitPoint.signal();
            listener.accept(earlier);
        }
    }

    /** Closes this queue, and passes the cause to the listener or throws it. Only the handler may call this. */
    public void fail(PeerException cause) {
        close();
        if (!tellListener(cause)) {
            throw cause;
        }
    }

    private boolean tellListener(PeerException cause) {
        Consumer<PeerException> listener;
        synchronized (queue) {
            failure = cause;
            listener = failureListener;
        }
        if (listener != null) {
            listener.accept(cause);
        }
        return listener != null;
    }

    private void report(Loss due) {
        if (tellListener(due.cause()) || !due.certain()) {
            return;
        }
        synchronized (queue) {
            if (hasThrown) {
                return;
            }
            hasThrown = true;
        }
        if (!waitPoint.await(this::hasListener, LISTENER_WAIT)) {
            throw due.cause();
        }
    }

    private boolean hasListener() {
        synchronized (queue) {
            return failureListener != null;
        }
    }

    private @Nullable Loss takeLoss() {
        synchronized (queue) {
            Loss due = closed || messagesBeforeLoss > 0 ? null : loss;
            if (due != null) {
                loss = null;
                handling = Thread.currentThread();
            }
            return due;
        }
    }

    private void run() {
        while (true) {
            waitPoint.await(this::hasWork, FOREVER);
            Loss due = takeLoss();
            if (due != null) {
                handle(this::report, due);
                continue;
            }
            T message = take();
            if (message == null) {
                return;
            }
            handle(handler, message);
        }
    }

    private <V> void handle(Consumer<? super V> action, V value) {
        boolean returned = false;
        try {
            action.accept(value);
            returned = true;
        } finally {
            boolean awaited;
            synchronized (queue) {
                handling = null;
                awaited = draining;
            }
            if (awaited) {
                waitPoint.signal();
            }
            if (!returned) {
                // The exception ends this thread, which is how the world learns of it. A new thread handles the next
                // message.
                driver.spawn(name, this::run);
            }
        }
    }

    private boolean hasWork() {
        synchronized (queue) {
            return closed || !queue.isEmpty() || loss != null;
        }
    }

    private @Nullable T take() {
        synchronized (queue) {
            T next = closed ? null : queue.poll();
            queuedBytes -= next == null ? 0 : bytesOf.applyAsInt(next);
            messagesBeforeLoss = Math.max(0, messagesBeforeLoss - 1);
            extraCapacity = queue.isEmpty() ? 0 : extraCapacity;
            handling = next == null ? null : Thread.currentThread();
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
    public DrainReport drain(Duration timeout) {
        boolean isHandler;
        synchronized (queue) {
            draining = true;
            isHandler = Thread.currentThread().equals(handling);
        }
        try {
            waitPoint.await(() -> isHandler || isFinished(), timeout);
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.INTERRUPTED) {
                throw e;
            }
        }
        int unfinished = unfinished() - (isHandler ? 1 : 0);
        close();
        return new DrainReport(
                Collections.nCopies(unfinished, new DrainReport.CutOff(name, Optional.empty(), false)), 0);
    }

    private boolean isFinished() {
        synchronized (queue) {
            return unfinished() == 0 && (closed || loss == null);
        }
    }

    private int unfinished() {
        synchronized (queue) {
            return queue.size() + (handling == null ? 0 : 1);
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
