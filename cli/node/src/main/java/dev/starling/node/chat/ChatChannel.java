package dev.starling.node.chat;

import dev.starling.internal.core.retry.Backoff;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.host.ContactServices;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Exchanges the messages of a {@link ChatLog} with its contact. Every stream carries both directions, so it is enough that one side can
 * reach the other. Concurrent streams are harmless, because each sends in order and the log ignores repetitions. Thread-safe.
 */
final class ChatChannel {
    /** The service that receives from all contacts. */
    static final String SERVICE = ContactServices.CHAT;

    /** The pause of an idle caller. Its next batch fetches the other side's messages, and tests the connection. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final World world;
    private final ChatLog log;
    private final ContactLink link;
    private final Consumer<ChatStatus> statuses;
    private final Runnable onChange;

    /** The number of streams whose last acknowledgements are not known to have arrived. */
    private final AtomicInteger acknowledging = new AtomicInteger();

    private volatile Pending<Boolean> wakeUp;

    /**
     * Creates a channel without connecting.
     *
     * @param statuses receives the result of every attempt and of every batch
     * @param onChange is called after the channel has changed the log
     */
    ChatChannel(World world, ChatLog log, ContactLink link, Consumer<ChatStatus> statuses, Runnable onChange) {
        this.world = world;
        this.log = log;
        this.link = link;
        this.statuses = statuses;
        this.onChange = onChange;
        wakeUp = world.pending();
    }

    /** Ends the current pause of {@link #call}. */
    void wake() {
        wakeUp.complete(true);
    }

    boolean isAcknowledging() {
        return acknowledging.get() > 0;
    }

    /** Serves a stream that the contact has opened, until it ends. */
    void serve(Stream stream) {
        wake();
        try (Turns turns = new Turns(stream)) {
            while (true) {
                turns.read();
                turns.write();
            }
        } catch (PeerException e) {
            // The caller ends the stream when it has no further use for it, and repeats it after a failure.
            if (e.code() == PeerException.Code.STORAGE || e.code() == PeerException.Code.PROTOCOL) {
                statuses.accept(ChatStatus.of(e));
            }
        }
    }

    /** Calls the contact, and calls again after each failure, for as long as the condition holds. One thread runs this at a time. */
    void call(Backoff retries, BooleanSupplier wanted) {
        for (int failures = 1; wanted.getAsBoolean(); failures++) {
            wakeUp = world.pending();
            boolean answered = false;
            try (Turns turns = new Turns(link.open(SERVICE))) {
                for (boolean busy = true; busy || wanted.getAsBoolean(); ) {
                    wakeUp = world.pending();
                    turns.write();
                    busy = turns.read();
                    answered = true;
                    failures = 1;
                    if (!busy && wanted.getAsBoolean()) {
                        wakeUp.await(POLL_INTERVAL);
                    }
                }
                return;
            } catch (PeerException e) {
                if (e.code() == PeerException.Code.INTERRUPTED) {
                    return;
                }
                // After a working stream has broken, the next attempt shows whether the contact has left.
                if (!answered || e.code() == PeerException.Code.STORAGE) {
                    statuses.accept(ChatStatus.of(e));
                }
            }
            wakeUp.await(Duration.ofNanos(retries.delayNs(failures)));
        }
    }

    /** One side's state on one stream. */
    private final class Turns implements AutoCloseable {
        private final Stream stream;
        private List<Long> stored = List.of();
        private boolean full;
        private boolean contactIsFull;
        private boolean counted;
        private boolean diskFailed;

        /** The contact's acknowledgements that the log has not recorded yet. */
        private List<Long> acknowledged = List.of();

        Turns(Stream stream) {
            this.stream = stream;
            stream.timeout(TIMEOUT);
        }

        void write() {
            link.requireContact();
            // A single message is enough to find out whether there is room again.
            int count = contactIsFull ? 1 : ChatBatch.MESSAGES_MAX;
            List<ChatMessage> messages = diskFailed ? List.of() : log.undelivered(count, ChatBatch.TEXT_BYTES);
            new ChatBatch(messages, stored, full, full && diskFailed).write(stream);
        }

        /** Returns whether the batch has changed anything, so that the next one should follow at once. */
        boolean read() {
            ChatBatch batch = ChatBatch.read(stream);
            link.requireContact();
            setAcknowledging(!batch.messages().isEmpty());
            contactIsFull = batch.full();
            statuses.accept(store(batch));
            full = stored.size() < batch.messages().size();
            boolean changed =
                    !stored.isEmpty() || (!diskFailed && !batch.stored().isEmpty());
            if (changed) {
                onChange.run();
            }
            return changed;
        }

        /** A failure of the disk does not end the stream, because the contact would take that for this side's absence. */
        private ChatStatus store(ChatBatch batch) {
            stored = List.of();
            acknowledged = batch.stored().isEmpty() ? acknowledged : batch.stored();
            try {
                stored = log.receive(batch.messages());
                log.settle(acknowledged, /* own= */ true);
                acknowledged = List.of();
                diskFailed = false;
            } catch (PeerException e) {
                if (e.code() != PeerException.Code.STORAGE) {
                    throw e;
                }
                diskFailed = true;
                return ChatStatus.of(e);
            }
            if (batch.diskFailed()) {
                return new ChatStatus(
                        ChatStatus.Kind.FAILED,
                        link.name() + " is connected, but cannot store messages, because its disk is full or has"
                                + " failed; yours wait until it can");
            }
            return new ChatStatus(batch.full() ? ChatStatus.Kind.FULL : ChatStatus.Kind.CONNECTED, "");
        }

        private void setAcknowledging(boolean value) {
            if (value != counted) {
                counted = value;
                acknowledging.addAndGet(value ? 1 : -1);
            }
        }

        @Override
        public void close() {
            setAcknowledging(false);
            stream.close();
        }
    }
}
