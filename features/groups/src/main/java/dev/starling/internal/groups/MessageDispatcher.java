package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.WorldDriver;
import dev.starling.peer.Message;
import dev.starling.peer.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Passes the messages of a peer's groups to their subscriptions. A message that no handler has read is retained for as
 * long as the cache holds it, and each new subscription begins with those (docs/protocol/srp.md §14). A subscription is
 * told of each message that it would have got, but that was withheld or evicted unread. This class is thread-safe.
 */
final class MessageDispatcher {
    /** The key under which a subscription receives the messages of all groups. */
    static final Bytes ALL_GROUPS = Bytes.EMPTY;

    /** The amount by which a handler may fall behind beyond what the cache holds. */
    private static final long HEADROOM_BYTES = 16 << 20;

    /** The number of pairs of a group and an event name whose evicted messages are counted. */
    private static final int EVICTED_KINDS_MAX = 4096;

    /** The unread messages of one group and event name that were evicted. The sample has no payload. */
    private record Evicted(Message sample, long count) {}

    /** A subscription, as the dispatcher sees it. */
    interface Receiver {
        /** Returns whether the handler would get this message, whatever its payload. */
        boolean wants(Message message);

        MessageQueue queue();

        /** Offers a message, and must not block. */
        void offer(Message message);

        /** Reports the id of a message that this peer has published in the group, and must not block. */
        default void published(Bytes packetId) {}

        /** Reports that the queue has closed. */
        default void onClosed() {}

        Subscription subscription();
    }

    private record Filtered(MessageQueue subscription, Predicate<Message> wanted, Consumer<Message> handler)
            implements Receiver {
        @Override
        public boolean wants(Message message) {
            return wanted.test(message);
        }

        @Override
        public MessageQueue queue() {
            return subscription;
        }

        @Override
        public void offer(Message message) {
            if (wanted.test(message)) {
                subscription.put(message, handler);
            }
        }
    }

    private final WorldDriver driver;
    private final DeliveryLog log;
    private final long queueBytes;
    private final Runnable onLoss;
    /** The cached messages that no handler has read, oldest first. */
    private final Map<Bytes, Message> unread = new LinkedHashMap<>(0);
    /** The cached messages that are withheld as expired, without their payloads, oldest first. */
    private final Map<Bytes, Message> withheld = new LinkedHashMap<>(0);
    /** The evictions of which no subscription has been told, by group and event hash. */
    private final Map<Bytes, Evicted> evicted = BoundedMap.fifo(EVICTED_KINDS_MAX);
    /** The receivers of each group by their tickets, oldest first. The outer map is never iterated. */
    private final Map<Bytes, Map<Object, Receiver>> receivers = new HashMap<>(0);

    /** @param onLoss called for each message that a subscription loses, and must not block */
    MessageDispatcher(WorldDriver driver, DeliveryLog log, long cacheBytes, Runnable onLoss) {
        this.driver = driver;
        this.log = log;
        this.onLoss = onLoss;
        queueBytes = cacheBytes + HEADROOM_BYTES;
    }

    static Bytes groupOf(ClusterKeys keys) {
        return Bytes.concat(keys.clusterId(), keys.subclusterId());
    }

    static Bytes groupOf(Message message) {
        return Bytes.concat(message.clusterId(), message.subclusterId());
    }

    /** Subscribes to some messages of a group, in the order of their arrival. */
    Subscription subscribe(Bytes group, String name, Predicate<Message> wanted, Consumer<Message> handler) {
        return add(group, name, queue -> new Filtered(queue, wanted, markingRead(handler)))
                .subscription();
    }

    /** Creates a receiver around a new queue, and offers it the group's unread messages. It ends with that queue. */
    <R extends Receiver> R add(Bytes group, String name, Function<MessageQueue, R> factory) {
        Object ticket = new Object();
        R receiver = factory.apply(new MessageQueue(driver, name, queueBytes, onLoss, () -> remove(group, ticket)));
        synchronized (this) {
            Predicate<Message> inGroup = message -> group.equals(ALL_GROUPS) || group.equals(groupOf(message));
            Predicate<Message> wanted = inGroup.and(receiver::wants);
            for (Iterator<Evicted> all = evicted.values().iterator(); all.hasNext(); ) {
                Evicted lost = all.next();
                if (wanted.test(lost.sample())) {
                    receiver.queue().evicted(lost.count());
                    all.remove();
                }
            }
            withheld.values().stream().filter(wanted).forEach(receiver.queue()::withheld);
            unread.values().stream().filter(inGroup).forEach(receiver::offer);
            receivers.computeIfAbsent(group, id -> new LinkedHashMap<>(2)).put(ticket, receiver);
        }
        return receiver;
    }

    private synchronized void remove(Bytes group, Object ticket) {
        Map<Object, Receiver> ofGroup = receivers.get(group);
        Receiver removed = ofGroup == null ? null : ofGroup.remove(ticket);
        if (ofGroup != null && removed != null) {
            removed.onClosed();
            if (ofGroup.isEmpty()) {
                receivers.remove(group);
            }
        }
    }

    private synchronized List<Receiver> receiversOf(Bytes group) {
        return new ArrayList<>(receivers.getOrDefault(group, Map.of()).values());
    }

    /** Wraps a handler so that each message counts as read when the handler returns. */
    Consumer<Message> markingRead(Consumer<Message> handler) {
        return message -> {
            handler.accept(message);
            synchronized (this) {
                unread.remove(message.packetId());
            }
            log.markRead(message.packetId());
        };
    }

    /**
     * Offers a new message to the subscriptions, unless an earlier run has read it.
     *
     * @param cached whether its first packet is in the cache, so that {@link #removed} will name it
     */
    void delivered(Message message, boolean cached) {
        if (log.isRead(message.packetId())) {
            return;
        }
        synchronized (this) {
            Message released = withheld.remove(message.packetId());
            if (released != null) {
                queuesFor(released).forEach(MessageQueue::released);
            }
            if (cached) {
                unread.put(message.packetId(), message);
            } else {
                countEvicted(message);
            }
            receiversOf(groupOf(message)).forEach(receiver -> receiver.offer(message));
            receiversOf(ALL_GROUPS).forEach(receiver -> receiver.offer(message));
        }
    }

    /** Reports a message that has expired by the local clock, like {@link #delivered}. */
    void withheld(Message message, boolean cached) {
        if (log.isRead(message.packetId())) {
            return;
        }
        Message sample = withoutPayload(message);
        synchronized (this) {
            if (!cached || withheld.put(sample.packetId(), sample) == null) {
                queuesFor(sample).forEach(queue -> queue.withheld(sample));
            }
            if (!cached) {
                queuesFor(sample).forEach(queue -> queue.abandoned(sample));
            }
        }
    }

    private List<MessageQueue> queuesFor(Message message) {
        return Stream.concat(receiversOf(groupOf(message)).stream(), receiversOf(ALL_GROUPS).stream())
                .filter(receiver -> receiver.wants(message))
                .map(Receiver::queue)
                .toList();
    }

    /** Counts a message for the next subscription, unless a current one gets it. A rotation's owner publishes it again. */
    private void countEvicted(Message message) {
        if (!JoinedCluster.isRotation(message) && queuesFor(message).isEmpty()) {
            evicted.merge(
                    Bytes.concat(groupOf(message), message.eventHash()),
                    new Evicted(withoutPayload(message), 1),
                    (earlier, next) -> new Evicted(earlier.sample(), earlier.count() + 1));
        }
    }

    private static Message withoutPayload(Message message) {
        return new Message(
                message.clusterId(),
                message.subclusterId(),
                message.packetId(),
                Optional.empty(),
                message.eventHash(),
                message.signer(),
                message.verified(),
                message.hops(),
                Bytes.EMPTY);
    }

    /** Reports an own message, which subscriptions do not receive, but which other messages may follow. */
    void published(Bytes group, Bytes packetId) {
        receiversOf(group).forEach(receiver -> receiver.published(packetId));
    }

    /** Forgets the messages that have left the cache. Subscriptions that have queued them still get them. */
    synchronized void removed(List<Bytes> packetIds, boolean wereEvicted) {
        for (Bytes id : packetIds) {
            Message message = unread.remove(id);
            if (message != null && wereEvicted) {
                countEvicted(message);
            }
            Message expired = withheld.remove(id);
            if (expired != null) {
                queuesFor(expired).forEach(queue -> queue.abandoned(expired));
            }
        }
    }

    /** Closes the subscriptions of a group. */
    void close(Bytes group) {
        receiversOf(group).forEach(receiver -> receiver.subscription().close());
    }
}
