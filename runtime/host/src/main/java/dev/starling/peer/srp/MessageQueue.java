package dev.starling.peer.srp;

import dev.starling.peer.DrainReport;
import dev.starling.peer.Message;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import dev.starling.peer.host.Mailbox;
import dev.starling.peer.host.WorldDriver;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The queue and the thread of one subscription to group messages. The queue holds more than the peer's cache, so a slow
 * handler gets everything that the peer holds. If it falls further behind, the subscription fails at the first message
 * that is missing. This class is thread-safe.
 */
final class MessageQueue implements Subscription {
    /** The smallest charge of a task in bytes, which equals that of a cached packet. */
    private static final int CHARGE_MIN = 512;

    private final String name;
    private final long capacityBytes;
    private final Runnable onLoss;
    private final Mailbox<Runnable> tasks;
    private long chargedBytes;
    private long lost;
    private @Nullable Consumer<PeerException> failureListener;
    private @Nullable PeerException failure;

    /**
     * Starts the thread.
     *
     * @param onLoss called for each lost message, and must not block
     * @param onClose called once, on the thread that closes the queue
     */
    MessageQueue(WorldDriver driver, String name, long capacityBytes, Runnable onLoss, Runnable onClose) {
        this.name = name;
        this.capacityBytes = capacityBytes;
        this.onLoss = onLoss;
        tasks = new Mailbox<>(driver, name, Runnable::run, closed -> onClose.run());
    }

    /** Queues a call of the handler with a message. */
    void put(Message message, Consumer<Message> handler) {
        put(message.payload().length(), () -> handler.accept(message));
    }

    /** Queues a task that refers to the given number of bytes. */
    synchronized void put(int bytes, Runnable task) {
        int charge = Math.max(CHARGE_MIN, bytes);
        if (lost > 0 || chargedBytes + charge > capacityBytes) {
            onLoss.run();
            if (lost++ == 0) {
                tasks.putWithoutLimit(this::fail);
            }
            return;
        }
        chargedBytes += charge;
        tasks.putWithoutLimit(() -> {
            refund(charge);
            task.run();
        });
    }

    private synchronized void refund(int charge) {
        chargedBytes -= charge;
    }

    /** Queues a task that is never refused. The caller must bound the number of such tasks. */
    void putWithoutLimit(Runnable task) {
        tasks.putWithoutLimit(task);
    }

    private void fail() {
        PeerException cause = new PeerException(
                PeerException.Code.BUSY,
                "the subscription to " + name + " has lost messages and is closed, because its handler fell more than "
                        + capacityBytes
                        + " bytes behind; handle messages faster, or raise SrpConfig.Limits.cacheBytes");
        Consumer<PeerException> listener;
        synchronized (this) {
            failure = cause;
            listener = failureListener;
        }
        close();
        if (listener == null) {
            throw cause;
        }
        listener.accept(cause);
    }

    @Override
    public void onFailure(Consumer<PeerException> listener) {
        PeerException earlier;
        synchronized (this) {
            failureListener = listener;
            earlier = failure;
        }
        if (earlier != null) {
            listener.accept(earlier);
        }
    }

    @Override
    public synchronized long dropped() {
        return lost + tasks.dropped();
    }

    @Override
    public DrainReport drain(Duration timeout) {
        return tasks.drain(timeout);
    }

    @Override
    public void close() {
        tasks.close();
    }
}
