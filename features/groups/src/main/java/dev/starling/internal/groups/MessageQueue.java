package dev.starling.internal.groups;

import dev.starling.internal.host.Mailbox;
import dev.starling.internal.host.WorldDriver;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Message;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.function.Consumer;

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
    /** The messages that never reached this queue. */
    private long missed;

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
        tasks.fail(new PeerException(
                PeerException.Code.BUSY,
                "the subscription to " + name + " has lost messages and is closed, because its handler fell more than "
                        + capacityBytes
                        + " bytes behind; handle messages faster, or raise SrpConfig.Limits.cacheBytes"));
    }

    /** Reports a message that is withheld as expired, and that may still be delivered. */
    synchronized void withheld(Message message) {
        missed++;
        tasks.reportPossibleLoss(() -> expired(message));
    }

    /** Reports that a {@linkplain #withheld withheld} message is delivered after all. */
    synchronized void released() {
        missed--;
    }

    /** Reports that a {@linkplain #withheld withheld} message will not be delivered. */
    void abandoned(Message message) {
        tasks.reportLoss(() -> expired(message));
    }

    private PeerException expired(Message message) {
        return new PeerException(
                PeerException.Code.TIMEOUT,
                "the subscription to " + name + " does not get the message "
                        + message.packetId().hex()
                        + ", which has expired by this machine's clock and could be a replay; check the clocks of this"
                        + " machine and of the author " + message.signer().hex());
    }

    /** Reports messages that the cache has evicted before this subscription began. */
    synchronized void evicted(long count) {
        missed += count;
        tasks.reportLoss(() -> new PeerException(
                PeerException.Code.LIMITED,
                "the subscription to " + name
                        + " lacks messages that the full cache has evicted before any handler read"
                        + " them; subscribe earlier, or raise SrpConfig.Limits.cacheBytes"));
    }

    @Override
    public void onFailure(Consumer<PeerException> listener) {
        tasks.onFailure(listener);
    }

    @Override
    public synchronized long dropped() {
        return lost + missed + tasks.dropped();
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
