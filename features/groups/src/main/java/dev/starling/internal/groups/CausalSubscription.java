package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.WorldDriver;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Message;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A subscription that delivers messages in causal order with a timeout. One thread does all ordering and delivery, and
 * a second thread only sends it clock ticks.
 */
final class CausalSubscription implements Subscription, MessageDispatcher.Receiver {
    private static final int WAITING_MAX = 4096;
    private static final int REMEMBERED_MAX = 65_536;
    /** The number of ticks per timeout. A message waits at most one tick longer than the timeout. */
    private static final int TICKS_PER_TIMEOUT = 8;

    private static final Duration FOREVER = Duration.ofDays(3650);

    private static final long WAITING_BYTES_MAX = 32 << 20;

    private record Waiting(Bytes packetId, long untilTick) {}

    private final String name;
    private final CausalOrder order;
    private final MessageQueue tasks;
    private final WaitPoint changed;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    /** The sizes of the buffered messages. The map is never iterated, so its order does not matter. */
    private final Map<Bytes, Integer> sizes = new HashMap<>();
    /** The clock thread counts the ticks, so that they do not fill the queue of a slow handler. */
    private final AtomicLong ticks = new AtomicLong();

    private final AtomicBoolean tickQueued = new AtomicBoolean();
    private long waitingBytes;
    private volatile int bufferedCount;
    private volatile boolean hasWaiting;
    private volatile boolean closed;

    CausalSubscription(
            WorldDriver driver, String name, MessageQueue tasks, Duration timeout, Consumer<Message> handler) {
        this.name = name;
        this.tasks = tasks;
        order = CausalOrder.of(
                message -> {
                    waitingBytes -= Objects.requireNonNullElse(sizes.remove(message.packetId()), 0);
                    handler.accept(message);
                },
                WAITING_MAX,
                REMEMBERED_MAX);
        changed = driver.waitPoint();
        driver.spawn(name + " clock", () -> runClock(timeout.dividedBy(TICKS_PER_TIMEOUT)));
    }

    private void run(Runnable task) {
        try {
            task.run();
        } finally {
            bufferedCount = order.bufferedCount();
        }
    }

    private void runClock(Duration tickInterval) {
        while (changed.await(() -> hasWaiting || closed, FOREVER) && !changed.await(() -> closed, tickInterval)) {
            long tick = ticks.incrementAndGet();
            if (!tickQueued.getAndSet(true)) {
                tasks.putWithoutLimit(() -> run(() -> release(tick)));
            }
        }
    }

    private void release(long tick) {
        tickQueued.set(false);
        while (!waiting.isEmpty() && waiting.getFirst().untilTick() <= tick) {
            order.deliverWithoutPredecessor(waiting.removeFirst().packetId());
        }
        if (order.bufferedCount() == 0) {
            waiting.clear();
            hasWaiting = false;
        }
    }

    @Override
    public void offer(Message message) {
        tasks.put(message, next -> run(() -> take(next)));
    }

    @Override
    public boolean wants(Message message) {
        return !JoinedCluster.isRotation(message);
    }

    @Override
    public MessageQueue queue() {
        return tasks;
    }

    @Override
    public Subscription subscription() {
        return this;
    }

    @Override
    public void onClosed() {
        closed = true;
        changed.signal();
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
        tasks.putWithoutLimit(() -> run(() -> packetIds.forEach(order::markDelivered)));
    }

    /** Marks this peer's own message as delivered. */
    @Override
    public void published(Bytes packetId) {
        tasks.put(0, () -> run(() -> order.markDelivered(packetId)));
    }

    @Override
    public void onFailure(Consumer<PeerException> listener) {
        tasks.onFailure(listener);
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
