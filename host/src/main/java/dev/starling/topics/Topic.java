package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.gossipsub.GossipCount;
import dev.starling.libp2p.Verdict;
import dev.starling.peer.DrainReport;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.Inbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A gossipsub topic that a peer has joined with {@link Gossip#topic(String)}. The peer forwards the topic's messages
 * until this object is closed. This class is thread-safe, and its methods do not block unless stated.
 */
public final class Topic implements AutoCloseable {
    /** How long {@link #publish} waits for neighbours that accept nothing. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    final TopicBacklog backlog;

    private final GossipService host;
    private final String name;
    private final String label;
    private final int messageBytesMax;
    private final TopicLimits limits;
    private final PublishWindow window;
    /** The messages that a limit has kept from all subscriptions. */
    private final AtomicLong lost = new AtomicLong();

    private final List<Inbox<TopicMessage>> subscriptions = new CopyOnWriteArrayList<>();
    /** The subscriptions that refuse messages on purpose. */
    private final List<Inbox<TopicMessage>> draining = new CopyOnWriteArrayList<>();

    private final @Nullable Inbox<TopicMessage> validatorInbox;

    /** Guards the following fields. */
    private final Object lock = new Object();

    private final Set<PeerId> present = new TreeSet<>();
    private final List<Awaited> awaited = new ArrayList<>();
    private boolean closed;

    private record Awaited(int count, Pending<Boolean> there) {}

    Topic(
            GossipService host,
            String name,
            TopicOptions options,
            int messageBytesMax,
            TopicBacklog backlog,
            TopicLimits limits) {
        this.limits = limits;
        window = new PublishWindow(host::pending);
        label = options.labelOf(name);
        this.backlog = backlog;
        this.host = host;
        this.name = name;
        this.messageBytesMax = messageBytesMax;
        Function<? super TopicMessage, Verdict> validator = options.validator();
        validatorInbox = validator == null
                ? null
                : host.inbox("validator of " + name, message -> validate(validator, message), ended -> {});
    }

    /** Returns the name of this topic. */
    public String name() {
        return name;
    }

    /**
     * Publishes a message to all other peers in the topic. This peer's own subscriptions do not receive it. This call
     * blocks while 1 MiB of earlier messages wait for the neighbours, so a publisher is never faster than they are.
     *
     * @return a result that completes when the message has been sent to the neighbours. A stalled neighbour is
     *     awaited only until another has accepted the message, and is then missing from {@link Sent#to}. The result fails with {@code CLOSED} if gossipsub is stopped
     *     first
     * @throws PeerException with {@code TOO_LARGE} if the message exceeds {@link TopicOptions#messageBytesMax},
     *     {@code CLOSED} if the topic is closed, or {@code BUSY} if no neighbour has accepted a message for 30 seconds or
     *     the caller is an event loop, which must not wait
     */
    public Pending<Sent> publish(byte[] message) {
        requirePublishable(message);
        if (!window.tryAcquire(message.length) && !(host.mayWait() && window.acquire(message.length, STALL_TIMEOUT))) {
            throw new PeerException(
                    PeerException.Code.BUSY,
                    "the message was not published, because " + (PublishWindow.BYTES_MAX >> 20)
                            + " MiB of earlier ones still wait for the neighbours in " + label
                            + "; publish it again later");
        }
        return admitted(message);
    }

    /** Like {@link #publish(byte[])}, but returns empty instead of blocking. */
    public Optional<Pending<Sent>> tryPublish(byte[] message) {
        requirePublishable(message);
        return window.tryAcquire(message.length) ? Optional.of(admitted(message)) : Optional.empty();
    }

    private Pending<Sent> admitted(byte[] message) {
        int length = message.length;
        Pending<Sent> result = host.publish(this, Bytes.of(message));
        var unused = result.toCompletionStage().whenComplete((sent, failure) -> window.release(length));
        return result;
    }

    private void requirePublishable(byte[] message) {
        synchronized (lock) {
            if (closed) {
                throw new PeerException(PeerException.Code.CLOSED, "the topic " + name + " is closed; join it again");
            }
        }
        if (message.length > messageBytesMax) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "a message of " + message.length + " bytes exceeds the limit of " + messageBytesMax
                            + " in the topic " + name + "; publish it in parts, or raise the limit on all peers");
        }
    }

    /** Publishes text in UTF-8. See {@link #publish(byte[])}. */
    public Pending<Sent> publish(String message) {
        return publish(Bytes.utf8(message).backingArray());
    }

    /**
     * Subscribes to the messages of other peers, in order of arrival. The handler runs on its own thread, one message
     * at a time, and may block. If more than 4,096 messages or 16 MiB are waiting for it, new messages are dropped.
     * So are messages that exceed the topic's size limit, and those that do not reach the validator because it is too slow. Each gap
     * is {@linkplain Subscription#onFailure reported as an exception}, after which the subscription continues.
     */
    public Subscription subscribe(Consumer<? super TopicMessage> handler) {
        Objects.requireNonNull(handler, "handler");
        Inbox<TopicMessage> inbox = host.inbox("messages of " + name, handler, subscriptions::remove);
        subscriptions.add(inbox);
        long lostBefore = lost.get();
        return new Subscription() {
            @Override
            public long dropped() {
                return inbox.dropped() + lost.get() - lostBefore;
            }

            @Override
            public void onFailure(Consumer<PeerException> listener) {
                inbox.onFailure(listener);
            }

            @Override
            public DrainReport drain(Duration timeout) {
                draining.add(inbox);
                try {
                    return inbox.drain(timeout);
                } finally {
                    draining.remove(inbox);
                }
            }

            @Override
            public void close() {
                inbox.close();
            }
        };
    }

    /**
     * Returns the sorted ids of the directly connected peers that are in the topic. The topic may have many more
     * members.
     */
    public List<PeerId> peers() {
        synchronized (lock) {
            return List.copyOf(present);
        }
    }

    /**
     * Returns the mesh peers, which are the neighbours that receive full messages immediately. The other neighbours
     * receive only gossip about them. Blocks briefly while it consults the event loop.
     */
    public List<PeerId> mesh() {
        return host.mesh(name);
    }

    /**
     * Blocks until at least {@code count} directly connected peers are in the topic.
     *
     * @return false if the timeout elapses or the topic is closed first
     */
    public boolean awaitPeers(int count, Duration timeout) {
        Pending<Boolean> there = host.pending();
        synchronized (lock) {
            if (present.size() >= count) {
                return true;
            }
            awaited.add(new Awaited(count, there));
        }
        try {
            return there.await(timeout).orElse(false);
        } finally {
            synchronized (lock) {
                awaited.removeIf(one -> one.there.equals(there));
            }
        }
    }

    /**
     * Leaves the topic and closes its subscriptions. This affects all users of the topic on this peer. This method is
     * idempotent. It first waits briefly until a neighbour has the published messages, and logs the others, as
     * described in {@link dev.starling.peer.Peer#close}.
     */
    @Override
    public void close() {
        host.linger(List.of(this));
        List<Awaited> left;
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
            present.clear();
            left = List.copyOf(awaited);
        }
        left.forEach(one -> one.there.complete(false));
        subscriptions.forEach(Inbox::close);
        Inbox<TopicMessage> inbox = validatorInbox;
        if (inbox != null) {
            inbox.close();
        }
        host.leave(this);
    }

    // ---- on the host's event loop

    void present(PeerId peer, boolean there) {
        List<Awaited> enough;
        synchronized (lock) {
            if (closed) {
                return;
            }
            if (there) {
                present.add(peer);
            } else {
                present.remove(peer);
            }
            enough = awaited.stream().filter(one -> one.count <= present.size()).toList();
        }
        enough.forEach(one -> one.there.complete(true));
    }

    void delivered(TopicMessage message) {
        for (Inbox<TopicMessage> reader : subscriptions) {
            if (!offer(reader, message) && !draining.contains(reader)) {
                limits.onSlowSubscriber(label);
                reader.reportLoss(() -> loss(
                        PeerException.Code.BUSY, "its handler fell 4096 messages or 16 MiB behind; make it faster"));
            }
        }
    }

    void validate(TopicMessage message) {
        Inbox<TopicMessage> inbox = validatorInbox;
        if (inbox != null && !offer(inbox, message)) {
            onLost(GossipCount.UNJUDGED, 1);
            host.judged(message.id(), Verdict.IGNORE);
        }
    }

    private static boolean offer(Inbox<TopicMessage> inbox, TopicMessage message) {
        long before = inbox.dropped();
        inbox.put(message);
        return inbox.dropped() == before;
    }

    void onLost(GossipCount reason, int count) {
        lost.addAndGet(count);
        Supplier<PeerException> cause;
        if (reason == GossipCount.TOO_LONG) {
            limits.onMessagesTooLong(label, messageBytesMax, count);
            cause = () -> loss(
                    PeerException.Code.TOO_LARGE,
                    "they exceeded " + messageBytesMax + " bytes; set the same limit on all members");
        } else {
            limits.onUnvalidated(label, count);
            cause = () -> loss(PeerException.Code.BUSY, "the validator was too slow; make it faster");
        }
        subscriptions.forEach(reader -> reader.reportLoss(cause));
    }

    private PeerException loss(PeerException.Code code, String reason) {
        return new PeerException(code, "a subscription to " + label + " has lost messages, because " + reason);
    }

    private void validate(Function<? super TopicMessage, Verdict> validator, TopicMessage message) {
        Verdict verdict = Verdict.IGNORE;
        try {
            verdict = validator.apply(message);
        } finally {
            host.judged(message.id(), verdict);
        }
    }
}
