package dev.starling.peer.srp;

import dev.starling.core.Bytes;
import dev.starling.peer.CausalOrder;
import dev.starling.peer.Message;
import dev.starling.peer.Subscription;
import dev.starling.peer.host.Mailbox;
import dev.starling.peer.host.WaitPoint;
import dev.starling.peer.host.WorldDriver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** A subscription in causal order whose patience ends. One handler does everything with the order; another only tells it that time passes. */
final class Ordered implements Subscription {
    private static final int WAITING_MAX = 4096;
    private static final int REMEMBERED_MAX = 65_536;
    /** Time is told in these parts of the patience: a message waits for one of them longer at most. */
    private static final int BEATS = 8;

    private static final Duration LONG = Duration.ofDays(3650);

    private record Waiting(Bytes packetId, long untilBeat) {}

    private final CausalOrder order;
    private final Mailbox<Runnable> tasks;
    private final WaitPoint changed;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long beat;
    private volatile boolean someWait;
    private volatile boolean closed;

    Ordered(WorldDriver driver, String name, Duration patience, Consumer<Message> handler, Consumer<Ordered> onClose) {
        order = CausalOrder.of(handler, WAITING_MAX, REMEMBERED_MAX);
        changed = driver.waitPoint();
        tasks = new Mailbox<>(driver, name, Runnable::run, ended -> {
            closed = true;
            changed.signal();
            onClose.accept(this);
        });
        driver.spawn(name + " clock", () -> tellTime(patience.dividedBy(BEATS)));
    }

    private void tellTime(Duration part) {
        while (changed.await(() -> someWait || closed, LONG) && !changed.await(() -> closed, part)) {
            tasks.put(this::beat);
        }
    }

    private void beat() {
        beat++;
        while (!waiting.isEmpty() && waiting.getFirst().untilBeat() <= beat) {
            order.release(waiting.removeFirst().packetId());
        }
        if (order.waiting() == 0) {
            waiting.clear();
            someWait = false;
        }
    }

    void put(Message message) {
        tasks.put(() -> {
            int before = order.waiting();
            order.accept(message);
            if (order.waiting() > before || before == WAITING_MAX) {
                waiting.add(new Waiting(message.packetId(), beat + BEATS + 1));
                someWait = true;
                changed.signal();
            }
        });
    }

    /** These messages will not come, and nothing waits for them. */
    void assume(List<Bytes> packetIds) {
        tasks.put(() -> packetIds.forEach(order::assume));
    }

    @Override
    public long dropped() {
        return tasks.dropped();
    }

    @Override
    public void close() {
        tasks.close();
    }
}
