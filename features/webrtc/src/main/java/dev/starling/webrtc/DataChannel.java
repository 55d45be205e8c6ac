package dev.starling.webrtc;

import dev.starling.core.Bytes;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional channel for whole messages, like the browser's {@code RTCDataChannel}.
 *
 * <p>Back-pressure works in both directions. {@link #send} blocks while 512 KiB are queued. All channels of a
 * connection share one receive window of 1 MiB, so a channel that is not read for a second is buffered instead while
 * the application waits for another one. It fails with {@code RESET} when 64 MiB or the heap's budget are used up.
 */
public final class DataChannel implements AutoCloseable {
    private static final int BUFFER_BYTES = 512 << 10;
    /** The memory of a queued message beside its content. It bounds the number of tiny messages. */
    private static final int MESSAGE_OVERHEAD_BYTES = 64;

    private final ChannelTable table;
    private final String label;
    private final ChannelOptions options;
    private final Queue<ChannelMessage> inbox = new ConcurrentLinkedQueue<>();
    private final AtomicLong bufferedBytes = new AtomicLong();
    private final SharedWindow.Account unread;
    private final Condition readable;
    private final Condition writable;
    private volatile boolean closedHere;
    private volatile boolean ended;
    private volatile boolean evicted;
    private volatile @Nullable String failure;

    /** The channel in the session, once it is open. Used only on the event loop. */
    @Nullable
    Channel channel;

    DataChannel(ChannelTable table, ProtocolHost host, String label, ChannelOptions options) {
        this.table = table;
        this.label = label;
        this.options = options;
        unread = table.newAccount(this);
        readable = new Condition(host);
        writable = new Condition(host);
    }

    /** Returns the name that the opening side gave this channel. It need not be unique. */
    public String label() {
        return label;
    }

    /** Returns the guarantees and the subprotocol that the opening side chose. */
    public ChannelOptions options() {
        return options;
    }

    /**
     * Sends a copy of a binary message, and blocks while the queue is full. Messages that are sent before the
     * connection is established are queued.
     *
     * @throws PeerException with {@code TOO_LARGE} if the message exceeds {@link PeerConnection#messageBytesMax()},
     *     {@code CLOSED} if either side has closed the channel, or {@code RESET} if the connection has failed
     */
    public void send(byte[] message) {
        send(message, false, Condition.FOREVER);
    }

    /** Sends a text message like {@link #send(byte[])}. */
    public void send(String message) {
        send(Bytes.utf8(message).backingArray(), true, Condition.FOREVER);
    }

    /**
     * Sends like {@link #send(byte[])}, but waits for room only until the timeout, which may be zero.
     *
     * @return false if the queue stayed full and the message was not sent
     */
    public boolean offer(byte[] message, Duration timeout) {
        return send(message, false, timeout);
    }

    private boolean send(byte[] message, boolean text, Duration timeout) {
        if (message.length > table.messageBytesMax()) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a message of " + message.length + " bytes exceeds the limit of " + table.messageBytesMax()
                            + " on this connection; split it");
        }
        if (!writable.await(() -> !isOpen() || bufferedBytes.get() < BUFFER_BYTES, timeout)) {
            return false;
        }
        throwIfFailed();
        if (!isOpen()) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the data channel is closed; open another on its connection");
        }
        bufferedBytes.addAndGet(cost(message.length));
        table.send(this, message.clone(), text);
        return true;
    }

    /** Returns the size of the messages that wait to be sent, with 64 bytes added for each. */
    public long bufferedBytes() {
        return bufferedBytes.get();
    }

    /**
     * Blocks until a message arrives.
     *
     * @return the message, or empty if the channel is closed and all its messages have been read
     * @throws PeerException with {@code RESET} if the connection has failed, after the messages that arrived before
     */
    public Optional<ChannelMessage> receive() {
        return receive(Condition.FOREVER);
    }

    /**
     * Receives like {@link #receive()}, with a timeout.
     *
     * @throws PeerException with {@code TIMEOUT} if nothing arrives in time; the channel remains usable
     */
    public Optional<ChannelMessage> receive(Duration timeout) {
        while (readable.await(() -> !inbox.isEmpty() || !isOpen(), timeout)) {
            boolean over = !isOpen();
            ChannelMessage message = inbox.poll();
            if (message != null) {
                table.read(unread, cost(message.data().length()));
                if (!evicted) {
                    return Optional.of(message);
                }
            }
            if (over) {
                throwIfFailed();
                return Optional.empty();
            }
        }
        throw new PeerException(
                PeerException.Code.TIMEOUT,
                "no message arrived on the data channel within " + timeout.toMillis() + " ms");
    }

    private void throwIfFailed() {
        String reason = failure;
        if (reason != null && !closedHere) {
            throw new PeerException(PeerException.Code.RESET, reason);
        }
    }

    /** Returns whether neither side has closed this channel and its connection has not ended. */
    public boolean isOpen() {
        return !closedHere && !ended;
    }

    /** Closes both directions without blocking. Queued messages are still sent, and unread ones are discarded. */
    @Override
    public void close() {
        closedHere = true;
        discardUnread();
        table.close(this);
        signal();
    }

    // ---- on the event loop

    private static long cost(int bytes) {
        return (long) bytes + MESSAGE_OVERHEAD_BYTES;
    }

    void arrived(byte[] message, boolean text, long nowNs) {
        if (isOpen()) {
            unread.arrived(cost(message.length), nowNs);
            inbox.add(new ChannelMessage(Bytes.wrap(message), text));
        }
    }

    /** Returns whether the application is waiting for a message, or has done so since the last call. */
    boolean pollDemand() {
        return readable.pollDemand() && inbox.isEmpty();
    }

    /** Fails the channel. No message is returned afterwards, so the reader never sees a gap. */
    void evict() {
        evicted = true;
        end("the data channel was closed at the memory limit, because it was not read while other channels were"
                + " waiting; read each channel on its own thread, or close it");
        discardUnread();
    }

    void discardUnread() {
        for (ChannelMessage message = inbox.poll(); message != null; message = inbox.poll()) {
            table.read(unread, cost(message.data().length()));
        }
    }

    void dequeued(int bytes) {
        bufferedBytes.addAndGet(-cost(bytes));
    }

    /** @param reason the cause of a failure, or null if the channel was closed on purpose */
    void end(@Nullable String reason) {
        failure = reason == null ? failure : reason;
        ended = true;
        signal();
    }

    /** Wakes the threads that can continue. A writer waits until half of the queue is free, which saves wake-ups. */
    void signal() {
        if (!inbox.isEmpty() || !isOpen()) {
            readable.signal();
        }
        if (bufferedBytes.get() <= BUFFER_BYTES / 2 || !isOpen()) {
            writable.signal();
        }
    }
}
