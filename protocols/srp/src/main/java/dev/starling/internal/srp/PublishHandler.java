package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.srp.cache.PacketCache;
import dev.starling.internal.srp.cache.PacketLifetime;
import dev.starling.internal.srp.cache.PacketOrigin;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Handles PUBLISH packets (§9). A packet is verified, marked as seen, cached, relayed and then decrypted for the
 * application. A packet whose id fails verification is neither marked, cached nor relayed, so a forgery cannot suppress
 * the original (§2 S).
 */
final class PublishHandler {
    /**
     * The time for which the id of a removed packet is remembered to prevent replays. By then all other copies have
     * expired (§16).
     */
    private static final long REPLAY_GUARD_NS = PacketLifetime.MAX_MS * 1_000_000L;

    /**
     * The sender under which all unvalidated addresses share a single cache quota, because source addresses are easy to
     * spoof.
     */
    private static final IpAddress UNVALIDATED_SENDERS = IpAddress.ANY;

    /** The callbacks for incoming packets. */
    interface Listener {
        void accepted(SrpPacket packet, PacketOrigin origin);

        /** Reports a duplicate of a known packet. */
        void duplicate(SrpPacket packet, PacketOrigin origin);

        /** Reports a fragment that was buffered because its predecessor is missing. */
        void buffered(SrpPacket packet, PacketOrigin origin);

        /** Reports packets that have expired or were evicted. */
        void removed(List<Bytes> packetIds, boolean expired);
    }

    /**
     * The time for which all restored packets count as belonging to joined groups. The persisted state does not list
     * the groups, so the application needs time to join them again.
     */
    private static final long REJOIN_NS = 60_000_000_000L;

    private final SrpContext context;
    private final Multicast multicast;
    private final Listener listener;
    private final FragmentChains chains;
    private final DeliveryQueue deliveries;
    private final StoredExpiries expiries;
    /** The restored packets that have not been read and must still be delivered. The set is never iterated. */
    private final Set<Bytes> unread = new HashSet<>(0);
    /** The unread packets whose group has not been joined yet. */
    private final Set<Bytes> undelivered = new HashSet<>(0);

    private long restoredOwnUntilNs = Env.NEVER;

    PublishHandler(SrpContext context, Multicast multicast, DeliveryQueue deliveries, Listener listener) {
        this.deliveries = deliveries;
        this.context = context;
        this.multicast = multicast;
        this.listener = listener;
        expiries = new StoredExpiries(context);
        chains = new FragmentChains(context.config.limits().fragments(), context.cache);
    }

    /** Returns whether the packet is cached or was seen so recently that it is not wanted again. */
    boolean knows(Bytes packetId) {
        return context.cache.get(packetId) != null || context.seenPackets.contains(packetId, context.now());
    }

    /**
     * Returns the id of the first packet of a message that is not cached. Returns the given id if that packet is itself
     * missing or the message is complete.
     */
    Bytes firstMissing(Bytes packetId) {
        SrpPacket packet = context.cache.get(packetId);
        for (int index = 0; packet != null && packet.index() == index && SrpPacket.isSet(packet.nextId()); index++) {
            Bytes next = packet.nextId();
            packet = context.cache.get(next);
            if (packet == null) {
                return next;
            }
        }
        return packetId;
    }

    /** Returns whether the fragment after this packet is buffered. */
    boolean isNextBuffered(SrpPacket packet) {
        return packet.index() >= 0 && chains.isBuffered(packet, packet.index() + 1, context.now());
    }

    void onPublish(SrpPacket received, PacketOrigin origin) {
        if (knows(received.packetId())) {
            context.reject(SrpRejection.DUPLICATE);
            listener.duplicate(received, origin);
            return;
        }
        SrpPacket packet = Fragments.original(received);
        switch (chains.verify(packet, context.now())) {
            case INVALID -> context.reject(SrpRejection.BAD_ID, "publish");
            case UNKNOWN -> {
                if (chains.buffer(packet, origin, context.now())) {
                    listener.buffered(packet, origin);
                } else {
                    context.reject(SrpRejection.PEN_FULL);
                    context.reached(SrpLimit.REASSEMBLY, FragmentChains.PENDING_HEADS_MAX);
                }
            }
            case VALID -> acceptChain(packet, origin);
        }
    }

    /** Accepts a verified packet and then the buffered fragments that waited for it. */
    private void acceptChain(SrpPacket packet, PacketOrigin origin) {
        SrpPacket current = packet;
        PacketOrigin from = origin;
        while (true) {
            accept(current, from);
            Bytes head = current.index() > 0 ? current.previousId() : current.packetId();
            FragmentChains.PendingFragment<PacketOrigin> next =
                    current.index() < 0 ? null : chains.release(head, current.index() + 1, context.now());
            if (next == null) {
                return;
            }
            if (PacketIds.verify(next.packet(), current.packetId()) != PacketIds.Verdict.VALID) {
                context.reject(SrpRejection.BAD_ID, "fragment");
                return;
            }
            SrpPacket aged = withRemainingTtl(
                    next.packet(), PacketLifetime.aged(next.packet().ttlMs(), context.now() - next.sinceNs()));
            if (aged == null) {
                return;
            }
            current = aged;
            from = next.origin();
        }
    }

    private void accept(SrpPacket packet, PacketOrigin origin) {
        store(packet, origin.from());
        deliver(packet);
        listener.accepted(packet, origin);
        if (!origin.live() || origin.from() == null) {
            return;
        }
        context.cache.markSpreading(packet.packetId());
        if (packet.hops() >= SrpContext.HOPS_MAX) {
            context.reject(SrpRejection.HOPS);
            return;
        }
        multicast.relay(packet, origin.from());
    }

    /** Marks a verified packet as seen, caches it, and emits the events for persistent storage. */
    void store(SrpPacket packet, @Nullable Endpoint from) {
        context.seenPackets.remember(
                packet.packetId(),
                context.now()
                        + SrpTiming.MESSAGE_SEEN_TICKS * context.config.timers().keepalive());
        if (context.now() >= restoredOwnUntilNs) {
            restoredOwnUntilNs = Env.NEVER;
            // The spared packets may include own and unread messages of a group that a later run joins.
            long spared = context.setup.indexed() ? 0 : context.config.limits().cacheBytes() / 2;
            context.cache.markForeign(cached -> !context.groups.joined(cached), spared);
        }
        boolean own = from == null || context.groups.joined(packet);
        IpAddress sender =
                from == null ? null : context.budget.isValidated(from, context.now()) ? from.ip() : UNVALIDATED_SENDERS;
        PacketCache.Outcome outcome = context.cache.insert(packet, context.now(), own, sender, context.random());
        if (packet.index() > 0) {
            chains.add(packet, context.now());
        }
        switch (outcome) {
            case PacketCache.Outcome.Inserted(List<Bytes> evicted) -> {
                expiries.storing();
                context.emit(new SrpEvent.Stored(packet, from));
                if (!evicted.isEmpty()) {
                    // Otherwise a replay of an evicted packet would be delivered again (§16).
                    evicted.forEach(id -> context.seenPackets.remember(id, context.now() + REPLAY_GUARD_NS));
                    evicted.forEach(id -> context.evictions.add(id, context.now() + REPLAY_GUARD_NS));
                    context.emit(new SrpEvent.Removed(evicted, /* evicted= */ true));
                    context.counters.reached(
                            SrpLimit.CACHE, context.config.limits().cacheBytes(), evicted.size());
                    listener.removed(evicted, /* expired= */ false);
                }
            }
            case PacketCache.Outcome.Duplicate() -> context.reject(SrpRejection.DUPLICATE);
            case PacketCache.Outcome.Refused(PacketCache.Refusal reason) -> {
                context.reject(SrpRejection.CACHE_QUOTA, reason.toString());
                context.reached(SrpLimit.CACHE, context.config.limits().cacheBytes());
            }
        }
    }

    private static @Nullable SrpPacket withRemainingTtl(SrpPacket packet, long ttlMs) {
        return SrpCodec.SrpPacketFields.INSTANCE.withRemainingTtl(packet, ttlMs);
    }

    /** Verifies and caches the packets of the previous run, without relaying them. It delivers only unread ones of joined groups. */
    void restore(List<SrpPacket> packets) {
        List<SrpPacket> ordered = new ArrayList<>();
        List<SrpPacket> expired = new ArrayList<>();
        List<Bytes> discarded = new ArrayList<>();
        for (SrpPacket stored : packets) {
            SrpPacket packet = withRemainingTtl(stored, PacketLifetime.restored(stored.ttlMs(), context.epochMs()));
            if (packet == null) {
                expired.add(stored);
            } else {
                ordered.add(packet);
            }
        }

        if (!ordered.isEmpty()) {
            restoredOwnUntilNs = context.now() + (context.setup.indexed() ? 0 : REJOIN_NS);
        }
        sortByMessage(ordered);
        for (SrpPacket packet : ordered) {
            if (packet.type() != SrpType.PUBLISH || context.cache.get(packet.packetId()) != null) {
                continue;
            }
            PacketIds.Verdict verdict = chains.verify(packet, context.now());
            if (verdict == PacketIds.Verdict.VALID) {
                context.cache.insert(packet, context.now(), true, null, context.random());
                if (packet.index() > 0) {
                    chains.add(packet, context.now());
                }
            } else if (verdict == PacketIds.Verdict.UNKNOWN) {
                context.reject(SrpRejection.BAD_COMPOSITION, "restored fragment without the one before it");
                discarded.add(packet.packetId());
            } else {
                context.reject(SrpRejection.BAD_ID, "restored");
            }
        }
        discarded.addAll(expiries.withhold(expired));
        if (!discarded.isEmpty()) {
            context.emit(new SrpEvent.Removed(discarded));
        }
        for (SrpPacket packet : ordered) {
            if (context.groups.joined(packet)
                    && undelivered.remove(packet.packetId())
                    && !deliveries.wasDelivered(packet.packetId())) {
                deliver(packet);
            }
        }
    }

    /** Sorts each head before its fragments, and retains the order of the messages, so that only the oldest are evicted. */
    private static void sortByMessage(List<SrpPacket> packets) {
        Map<Bytes, Integer> positions = new HashMap<>();
        packets.stream()
                .filter(packet -> packet.index() <= 0)
                .forEach(packet -> positions.putIfAbsent(packet.packetId(), positions.size()));
        packets.sort(Comparator.<SrpPacket>comparingInt(packet ->
                        positions.getOrDefault(packet.index() > 0 ? packet.previousId() : packet.packetId(), -1))
                .thenComparingInt(SrpPacket::index));
    }

    long deadlineNs() {
        return expiries.deadlineNs();
    }

    /** Adapts the stored packets to a jump of the wall clock. */
    void checkClock() {
        List<SrpPacket> again = expiries.tick();
        if (!again.isEmpty()) {
            restore(again);
        }
    }

    /** Refuses packets that an earlier run has removed, for as long as a neighbour may hold a copy. */
    void refuse(Collection<Bytes> packetIds) {
        long untilNs = context.now() + PacketLifetime.LONGEST_MS * 1_000_000L;
        packetIds.forEach(id -> context.seenPackets.remember(id, untilNs));
    }

    /** Removes expired packets, and multicasts each once more if it has not reached the hop limit (§4 S). */
    void expire() {
        List<Bytes> gone = new ArrayList<>();
        for (SrpPacket packet : context.cache.expire(context.now(), 256)) {
            gone.add(packet.packetId());
            long untilNs = context.now() + REPLAY_GUARD_NS + PacketLifetime.beyondUsualNs(packet.ttlMs());
            context.seenPackets.remember(packet.packetId(), untilNs);
            // A ttl of one millisecond marks a packet whose lifetime is over, which is not sent again.
            if (context.config.repair().rebroadcast()
                    && packet.hops() < SrpContext.HOPS_MAX
                    && packet.ttlMs() > 1
                    && !context.rotations.holdsCached(packet)) {
                multicast.sendToRandomPeers(packet);
            }
        }
        if (!gone.isEmpty()) {
            context.emit(new SrpEvent.Removed(gone));
            listener.removed(gone, /* expired= */ true);
        }
    }

    /**
     * Delivers the cached messages of a newly joined group, oldest first. These arrived earlier in this run or were
     * left unread in a previous one.
     */
    void deliverCached(ClusterKeys keys) {
        GroupId group = JoinedGroups.idOf(keys);
        List<SrpPacket> due = new ArrayList<>();
        for (Bytes id : context.cache.idsWithPrefix("", Integer.MAX_VALUE)) {
            SrpPacket packet = context.cache.get(id);
            if (packet == null
                    || packet.index() > 0
                    || !JoinedGroups.idOf(packet).equals(group)) {
                continue;
            }
            undelivered.remove(id);
            if ((unread.contains(id) || context.cache.wasReceived(id))
                    && !context.cache.isProcessed(id)
                    && !deliveries.wasDelivered(id)) {
                due.add(packet);
                continue;
            }
            // The cache detects duplicate packets, but an attacker can refragment a message, so add it to the replay
            // window.
            if (context.groups.of(keys) instanceof StrictGroup strict) {
                DeliveryQueue.EncryptedMessage sealed = completeMessage(packet);
                if (sealed != null) {
                    strict.markSeen(sealed.message());
                }
            }
        }
        due.sort(Comparator.comparingLong(packet -> context.cache.insertionOrder(packet.packetId())));
        for (SrpPacket packet : due) {
            // An incomplete message is delivered when its last fragment arrives.
            DeliveryQueue.EncryptedMessage sealed = context.setup.indexed() ? null : completeMessage(packet);
            if (sealed != null) {
                deliveries.add(sealed);
            }
        }
    }

    /**
     * Removes this peer's own messages of a joined group from the cache, and returns the ids of their packets. Neighbours that already hold
     * one push it again.
     */
    List<Bytes> withdraw(GroupId group) {
        Bytes self = context.setup.identity().publicKey();
        List<SrpPacket> packets = new ArrayList<>();
        for (Bytes id : context.cache.ids()) {
            SrpPacket packet = context.cache.get(id);
            if (packet != null && JoinedGroups.idOf(packet).equals(group)) {
                packets.add(packet);
            }
        }
        Set<Bytes> own = new HashSet<>();
        for (SrpPacket packet : packets) {
            DeliveryQueue.EncryptedMessage sealed = packet.index() > 0 ? null : completeMessage(packet);
            if (sealed != null && sealed.group() instanceof StrictGroup strict && strict.isBy(self, sealed.message())) {
                own.add(packet.packetId());
            }
        }
        List<Bytes> ids = packets.stream()
                .filter(packet -> own.contains(packet.index() > 0 ? packet.previousId() : packet.packetId()))
                .map(SrpPacket::packetId)
                .toList();
        if (!ids.isEmpty()) {
            ids.forEach(context.cache::remove);
            context.emit(new SrpEvent.Removed(ids));
        }
        return ids;
    }

    void unread(Set<Bytes> packetIds) {
        unread.addAll(packetIds);
        undelivered.addAll(packetIds);
    }

    /** Returns the ids of the messages that are present but will not be delivered from now on. */
    List<Bytes> past() {
        List<Bytes> ids = context.cache.ownAndRestored();
        ids.removeIf(unread::contains);
        deliveries.delivered(ids::add);
        return ids;
    }

    private void deliver(SrpPacket packet) {
        JoinedGroups.Group group = context.groups.get(packet);
        if (group == null || context.setup.indexed()) {
            return;
        }
        if (packet.index() < 0) {
            deliveries.add(new DeliveryQueue.EncryptedMessage(group, packet, packet.message(), packet.hops()));
            return;
        }
        Bytes headId = packet.index() == 0 ? packet.packetId() : packet.previousId();
        SrpPacket head = context.cache.get(headId);
        if (head == null) {
            return;
        }
        Fragments.Head numbers =
                Fragments.head(head.message(), context.config.limits().fragments());
        if (numbers == null) {
            context.reject(SrpRejection.BAD_COMPOSITION, "head");
            return;
        }
        List<SrpPacket> fragments = chains.takeIfComplete(headId, numbers.indexes(), context.now());
        if (fragments != null) {
            deliveries.add(new DeliveryQueue.EncryptedMessage(
                    group, head, Fragments.compose(numbers, fragments), packet.hops()));
        }
    }

    /** Decrypts a cached message of a joined group. Returns null if it is incomplete or cannot be decrypted. */
    SrpEvent.@Nullable Delivered read(Bytes packetId) {
        SrpPacket packet = context.cache.get(packetId);
        DeliveryQueue.EncryptedMessage sealed = packet == null ? null : completeMessage(packet);
        return sealed == null ? null : deliveries.decrypt(sealed, /* once= */ false);
    }

    private DeliveryQueue.@Nullable EncryptedMessage completeMessage(SrpPacket first) {
        JoinedGroups.Group group = context.groups.get(first);
        Bytes message = first.index() < 0 ? first.message() : composed(first);
        return group == null || message == null
                ? null
                : new DeliveryQueue.EncryptedMessage(group, first, message, first.hops());
    }

    private @Nullable Bytes composed(SrpPacket head) {
        Fragments.Head numbers = head.index() == 0
                ? Fragments.head(head.message(), context.config.limits().fragments())
                : null;
        List<SrpPacket> fragments =
                numbers == null ? null : chains.allFragments(head.packetId(), numbers.indexes(), context.now());
        return numbers == null || fragments == null ? null : Fragments.compose(numbers, fragments);
    }

    /** Computes the ids by which reference peers know a fragmented message, if it is completely cached. */
    void learnComposed(Bytes headId) {
        SrpPacket head = context.cache.get(headId);
        Bytes message = head == null || context.composed.knows(headId, context.now()) ? null : composed(head);
        if (head != null && message != null) {
            context.learnComposedIds(head, message);
        }
    }
}
