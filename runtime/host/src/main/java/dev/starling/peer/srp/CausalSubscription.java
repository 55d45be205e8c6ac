package dev.starling.peer.srp;

import dev.starling.core.Bytes;
import dev.starling.peer.CausalOrder;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Message;
import dev.starling.peer.Subscription;
import dev.starling.peer.host.Mailbox;
import dev.starling.peer.host.WaitPoint;
import dev.starling.peer.host.WorldDriver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A subscription that delivers messages in causal order with a timeout. One thread does all ordering and delivery, and
 * a second thread only sends it clock ticks.
 */
final class CausalSubscription implements Subscription {
    private static final int WAITING_MAX = 4096;
    private static final int REMEMBERED_MAX = 65_536;
    /** The number of ticks per timeout. A message waits at most one tick longer than the timeout. */
    private static final int TICKS_PER_TIMEOUT = 8;

    private static final Duration FOREVER = Duration.ofDays(3650);

    private static final long WAITING_BYTES_MAX = 32 << 20;

    private record Task(int bytes, Runnable body) {}

    private record Waiting(Bytes packetId, long untilTick) {}

    private final String name;
    private final CausalOrder order;
    private final Mailbox<Task> tasks;
    private final WaitPoint changed;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    /** The sizes of the buffered messages. The map is never iterated, so its order does not matter. */
    private final Map<Bytes, Integer> sizes = new HashMap<>();
    /** The clock thread counts the ticks, so that they do not fill the queue of a slow handler. */
    private final AtomicLong ticks = new AtomicLong();

    private final AtomicLong droppedAtTick = new AtomicLong(-1);
    private long waitingBytes;
    private volatile int bufferedCount;
    private volatile boolean hasWaiting;
    private volatile boolean closed;

    CausalSubscription(
            WorldDriver driver,
            String name,
            Duration timeout,
            Consumer<Message> handler,
            Consumer<CausalSubscription> onClose) {
        this.name = name;
        order = CausalOrder.of(
                message -> {
                    waitingBytes -= Objects.requireNonNullElse(sizes.remove(message.packetId()), 0);
                    handler.accept(message);
                },
                WAITING_MAX,
                REMEMBERED_MAX);
        changed = driver.waitPoint();
        tasks = new Mailbox<>(driver, name, this::run, Task::bytes, ended -> {
            closed = true;
            changed.signal();
            onClose.accept(this);
        });
        driver.spawn(name + " clock", () -> runClock(timeout.dividedBy(TICKS_PER_TIMEOUT)));
    }

    private void run(Task task) {
        try {
            task.body().run();
        } finally {
            bufferedCount = order.bufferedCount();
        }
    }

    private void runClock(Duration tickInterval) {
        while (changed.await(() -> hasWaiting || closed, FOREVER) && !changed.await(() -> closed, tickInterval)) {
            long tick = ticks.incrementAndGet();
            long dropped = tasks.dropped();
            // Queue at most one tick, unless a full queue may have dropped the previous one.
            if (droppedAtTick.getAndSet(dropped) != dropped) {
                tasks.put(new Task(0, () -> release(tick)));
            }
        }
    }

    private void release(long tick) {
        droppedAtTick.set(-1);
        while (!waiting.isEmpty() && waiting.getFirst().untilTick() <= tick) {
            order.deliverWithoutPredecessor(waiting.removeFirst().packetId());
        }
        if (order.bufferedCount() == 0) {
            waiting.clear();
            hasWaiting = false;
        }
    }

    void put(Message message, Runnable onFull) {
        tasks.putOrElse(new Task(message.payload().length(), () -> take(message)), onFull);
    }

    /** Queues an unread message from the backlog. It is never dropped, because it is already in memory. */
    void putBacklog(Message message) {
        tasks.putWithoutLimit(new Task(0, () -> take(message)));
    }

    private void take(Message message) {
        Bytes id = message.packetId();
        order.accept(message);
        if (order.isBuffered(id) && sizes.putIfAbsent(id, message.payload().length()) == null) {
            waitingBytes += message.payload().length();
            waiting.add(new Waiting(id, ticks.get() + TICKS_PER_TIMEOUT + 1));
            hasWaiting = true;
            changed.signal();
        }
        while (!waiting.isEmpty()
                && (waitingBytes > WAITING_BYTES_MAX
                        || !order.isBuffered(waiting.getFirst().packetId()))) {
            order.deliverWithoutPredecessor(waiting.removeFirst().packetId());
        }
    }

    /** Marks earlier messages as delivered, so that no message waits for them. Called once. */
    void assumeDelivered(List<Bytes> packetIds) {
        tasks.putWithoutLimit(new Task(0, () -> packetIds.forEach(order::markDelivered)));
    }

    /** Marks this peer's own message as delivered. */
    void published(Bytes packetId) {
        tasks.put(new Task(0, () -> order.markDelivered(packetId)));
    }

    @Override
    public long dropped() {
        return tasks.dropped();
    }

    /** A predecessor can no longer arrive, so the messages that wait for one are cut off. */
    @Override
    public DrainReport drain(Duration timeout) {
        DrainReport queued = tasks.drain(timeout);
        DrainReport.CutOff message = new DrainReport.CutOff(name, Optional.empty(), false);
        return queued.plus(new DrainReport(Collections.nCopies(bufferedCount, message), 0));
    }

    @Override
    public void close() {
        tasks.close();
    }
}
