package dev.starling.documents;

import dev.starling.internal.documents.sync.UpdateJoiner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a document's updates, with one message in flight. An update leaves at once if none is, and otherwise waits and is joined with
 * its successors. An announcement replaces the updates that the topic cannot take, so a fast writer is never blocked, and its neighbours
 * fetch them. Without a neighbour, nothing is encrypted or signed.
 *
 * <p>This class is thread-safe. It never takes the document's lock, so the event loop can send the next message during a long edit.
 */
final class TopicOutbox {
    /** A longer update is only announced. */
    static final int MESSAGE_BYTES_MAX = 48 << 10;

    static final int WAITING_BYTES_MAX = 1 << 20;

    /** New updates are joined whenever they have this size, so that the limit of the queue applies to what is left of them. */
    private static final int FRESH_BYTES_MAX = 16 << 10;

    /** The topic. */
    @FunctionalInterface
    interface Publisher {
        /**
         * Publishes a message, and returns false if the topic has no room for it.
         *
         * @param update null for an announcement
         * @param left called on any thread when the message has left, with true if a neighbour has accepted it
         */
        boolean publish(byte @Nullable [] update, Consumer<Boolean> left);
    }

    /** Learns that a neighbour has accepted a range of edits. */
    @FunctionalInterface
    interface Receipts {
        void onSent(long firstEdit, long lastEdit);
    }

    /** An update, or an announcement if it is null. Both numbers are 0 if it has no numbered edit. */
    private record Message(byte @Nullable [] update, long firstEdit, long lastEdit) {
        static final Message ANNOUNCEMENT = new Message(null, 0, 0);

        int bytes() {
            return update == null ? 0 : update.length;
        }
    }

    private final Publisher publisher;
    private final BooleanSupplier hasNeighbour;
    private final Runnable awaitNeighbour;
    private final Receipts receipts;

    /** The messages that precede those in {@link #fresh}. */
    private final Deque<Message> joined = new ArrayDeque<>(0);

    private final List<Message> fresh = new ArrayList<>(0);
    private int joinedBytes;
    private int freshBytes;
    /** The number of the message in flight, or 0. */
    private long inFlight;

    private long published;
    /** Whether {@link #sendNext} is running. A message may leave before the publisher returns. */
    private boolean sending;

    /** Whether the messages wait for a neighbour. */
    private boolean alone;

    /** @param awaitNeighbour arranges for a call of {@link #onWaitEnded} */
    TopicOutbox(Publisher publisher, BooleanSupplier hasNeighbour, Runnable awaitNeighbour, Receipts receipts) {
        this.publisher = publisher;
        this.hasNeighbour = hasNeighbour;
        this.awaitNeighbour = awaitNeighbour;
        this.receipts = receipts;
    }

    /**
     * Adds the update of one transaction.
     *
     * @param update null if it is too long for one array
     * @param edit its number in the {@link EditBacklog}, or 0
     */
    synchronized void add(byte @Nullable [] update, long edit) {
        if (joined.isEmpty() || joined.getLast().update != null) {
            enqueue(update, edit);
        }
        sendNext();
    }

    private void enqueue(byte @Nullable [] update, long edit) {
        // Joining is not worth its time for a neighbour that may not come.
        boolean tooLong = update == null
                || update.length >= MESSAGE_BYTES_MAX
                || (alone && joinedBytes + freshBytes + update.length > FRESH_BYTES_MAX);
        Message message = tooLong ? Message.ANNOUNCEMENT : new Message(update, edit, edit);
        if (tooLong || freshBytes + message.bytes() > FRESH_BYTES_MAX) {
            joinFresh();
        }
        if (joinedBytes + freshBytes + message.bytes() > WAITING_BYTES_MAX) {
            clear();
            joined.add(Message.ANNOUNCEMENT);
        } else if (tooLong) {
            joined.add(message);
        } else {
            fresh.add(message);
            freshBytes += message.bytes();
        }
    }

    private void joinFresh() {
        if (!fresh.isEmpty()) {
            joined.add(join(fresh));
            joinedBytes += joined.getLast().bytes();
            fresh.clear();
            freshBytes = 0;
        }
    }

    private static Message join(List<Message> messages) {
        List<byte[]> updates = new ArrayList<>(messages.size());
        long first = 0;
        long last = 0;
        for (Message message : messages) {
            updates.add(Objects.requireNonNull(message.update));
            first = first == 0 ? message.firstEdit : first;
            last = Math.max(last, message.lastEdit);
        }
        return new Message(UpdateJoiner.join(updates), first, last);
    }

    private void sendNext() {
        if (sending || alone) {
            return;
        }
        sending = true;
        try {
            boolean accepted = true;
            while (accepted && inFlight == 0 && !isEmpty()) {
                if (!hasNeighbour.getAsBoolean()) {
                    alone = true;
                    awaitNeighbour.run();
                    return;
                }
                accepted = publishFirst();
            }
        } finally {
            sending = false;
        }
    }

    private boolean publishFirst() {
        Message message = takeFirst();
        long number = ++published;
        inFlight = number;
        if (publisher.publish(message.update, sent -> onLeft(number, message, sent))) {
            return true;
        }
        inFlight = 0;
        joined.addFirst(message);
        joinedBytes += message.bytes();
        return false;
    }

    private Message takeFirst() {
        joinFresh();
        List<Message> taken = new ArrayList<>();
        int bytes = 0;
        do {
            taken.add(joined.remove());
            bytes += taken.getLast().bytes();
        } while (taken.getLast().update != null
                && !joined.isEmpty()
                && joined.element().update != null
                && bytes + joined.element().bytes() < MESSAGE_BYTES_MAX);
        joinedBytes -= bytes;
        return taken.size() == 1 ? taken.getFirst() : join(taken);
    }

    private void onLeft(long number, Message message, boolean sent) {
        if (sent) {
            receipts.onSent(message.firstEdit, message.lastEdit);
        }
        synchronized (this) {
            if (inFlight == number) {
                inFlight = 0;
                sendNext();
            }
        }
    }

    /** Runs every second. It stops waiting for the message in flight, because a neighbour that has stalled must not delay a new one. */
    synchronized void tick() {
        inFlight = 0;
        alone = false;
        sendNext();
    }

    /** Sends the messages to a neighbour that has come. Otherwise it discards them, because a later one is new and gets an exchange. */
    synchronized void onWaitEnded(boolean found) {
        alone = false;
        if (found || hasNeighbour.getAsBoolean()) {
            sendNext();
        } else {
            clear();
        }
    }

    /** Passes all that waits to the topic, which is about to be closed. */
    synchronized void close() {
        boolean accepted = hasNeighbour.getAsBoolean();
        while (accepted && !isEmpty()) {
            accepted = publishFirst();
        }
        clear();
    }

    private boolean isEmpty() {
        return joined.isEmpty() && fresh.isEmpty();
    }

    private void clear() {
        joined.clear();
        fresh.clear();
        joinedBytes = 0;
        freshBytes = 0;
    }
}
