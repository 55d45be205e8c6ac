package dev.starling.node.chat;

import dev.starling.internal.core.retry.Backoff;
import dev.starling.node.contact.ContactLink;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A user's side of the conversation with one contact. It receives and delivers for as long as it is open. This class is thread-safe. */
public final class PrivateChat implements AutoCloseable {
    private static final Backoff RETRIES =
            Backoff.of(Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(3));

    /** How often the log is checked for the changes of other processes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private static final Duration WAIT_STEP = Duration.ofMillis(20);
    private static final Duration ACKNOWLEDGEMENT_WAIT = Duration.ofSeconds(2);

    /** The events of a chat. They are reported one at a time. */
    public interface Listener {
        /**
         * Receives the stored messages first, and then those that are added.
         *
         * @return false if the output has failed
         */
        boolean messages(List<ChatMessage> messages);

        /** Returns whether anyone reads the output. Until then, the contact's messages stay unread. */
        default boolean hasReader() {
            return true;
        }

        /** Receives own messages that have reached the contact's disk, and the number of those that have not. */
        void delivered(List<ChatMessage> messages, int left);

        /** Called when the kind of the status changes. */
        void status(ChatStatus status);

        void note(String sentence);
    }

    private final World world;
    private final ContactLink link;
    private final Listener listener;
    private final ChatLog log;
    private final ChatChannel channel;
    private volatile Pending<Boolean> changed;
    private volatile boolean closed;
    private volatile @Nullable Subscription service;

    /** Guards the listener and the fields below. */
    private final Lock lock;

    /** The messages that the listener knows, in the state in which it knows them. */
    private Map<Long, ChatMessage> known = new HashMap<>();

    private ChatStatus.@Nullable Kind status;
    private String problem = "";

    private PrivateChat(World world, Path profileData, ContactLink link, Listener listener) {
        this.world = world;
        this.link = link;
        this.listener = listener;
        lock = world.newLock();
        changed = world.pending();
        log = new ChatLog(world, profileData, link.peer(), listener::note);
        channel = new ChatChannel(world, log, link, this::onStatus, () -> changed.complete(true));
    }

    /**
     * Reports the stored messages, and connects in the background.
     *
     * @param profileData the folder in which the profile stores its data
     * @throws PeerException with {@code STORAGE} if the stored conversation cannot be read
     */
    public static PrivateChat open(World world, Path profileData, ContactLink link, Listener listener) {
        PrivateChat chat = new PrivateChat(world, profileData, link, listener);
        chat.log.messages();
        chat.report();
        chat.tryToServe();
        world.spawn("chat delivery", () -> chat.channel.call(RETRIES, () -> !chat.closed));
        world.spawn("chat log", chat::follow);
        return chat;
    }

    /** Another chat with the same contact may have the name. It then stores the messages, and this one takes over when it ends. */
    private void tryToServe() {
        try {
            service = link.serve(ChatChannel.SERVICE, channel::serve);
        } catch (PeerException taken) {
            // The messages still arrive in the responses to this side's calls.
        }
    }

    private void follow() {
        for (long round = 1; !closed; round++) {
            changed = world.pending();
            report();
            if (service == null && round % 20 == 0) {
                tryToServe();
            }
            changed.await(POLL_INTERVAL);
        }
        withdraw();
    }

    private void report() {
        lock.lock();
        try {
            if (!closed) {
                report(log.messages());
                problem = "";
            }
        } catch (PeerException e) {
            if (!problem.equals(e.getMessage())) {
                problem = String.valueOf(e.getMessage());
                listener.note(problem);
            }
        } finally {
            lock.unlock();
        }
    }

    private void report(List<ChatMessage> all) {
        Map<Long, ChatMessage> now = new HashMap<>();
        List<ChatMessage> added = new ArrayList<>();
        List<ChatMessage> delivered = new ArrayList<>();
        List<Long> unread = new ArrayList<>();
        for (ChatMessage message : all) {
            now.put(message.id(), message);
            ChatMessage before = known.get(message.id());
            if (before == null) {
                added.add(message);
            } else if (message.own() && before.pending() && !message.pending()) {
                delivered.add(message);
            }
            if (!message.own() && message.pending()) {
                unread.add(message.id());
            }
        }
        if (!added.isEmpty() && !listener.messages(added)) {
            return;
        }
        known = now;
        if (!delivered.isEmpty()) {
            listener.delivered(delivered, log.undeliveredCount());
        }
        if (listener.hasReader()) {
            log.settle(unread, /* own= */ false);
        }
    }

    private void onStatus(ChatStatus next) {
        lock.lock();
        try {
            if (!closed && status != next.kind()) {
                status = next.kind();
                listener.status(next);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Stores a message on the disk, from where it is delivered. It is not passed to {@link Listener#messages}.
     *
     * @param stored receives the message before any event about it
     * @throws PeerException if it is not stored, or if the disk has failed both to sync it and to remove it, which the exception then says
     */
    public void write(String text, Consumer<ChatMessage> stored) {
        link.requireContact();
        lock.lock();
        try {
            ChatMessage message = log.write(text);
            known.put(message.id(), message);
            stored.accept(message);
        } finally {
            lock.unlock();
            channel.wake();
        }
    }

    /** Returns the number of own messages that are not known to be on the contact's disk, including those of earlier runs. */
    public int undelivered() {
        return log.undeliveredCount();
    }

    /** Waits until everything is delivered, and returns the number of messages that are not. The wait is extended while they arrive. */
    public int awaitDelivery(Duration timeout) {
        Duration since = world.elapsed();
        int left = undelivered();
        while (left > 0 && world.elapsed().minus(since).compareTo(timeout) < 0) {
            world.sleep(WAIT_STEP);
            int now = undelivered();
            since = now < left ? world.elapsed() : since;
            left = now;
        }
        return left;
    }

    /** Reports the last events and stops. It blocks for up to two seconds, so that the contact learns what has arrived. */
    @Override
    public void close() {
        Duration end = world.elapsed().plus(ACKNOWLEDGEMENT_WAIT);
        while (channel.isAcknowledging() && world.elapsed().compareTo(end) < 0) {
            world.sleep(WAIT_STEP);
        }
        try {
            report();
        } finally {
            closed = true;
            channel.wake();
            withdraw();
        }
    }

    private void withdraw() {
        Subscription served = service;
        if (served != null) {
            served.close();
        }
    }
}
