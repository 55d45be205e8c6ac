package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.srp.cache.Lifetime;
import dev.starling.srp.cache.Origin;
import dev.starling.srp.cache.PacketCache;
import dev.starling.srp.group.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The way of a PUBLISH through a peer (§9): verified, remembered, cached, relayed, and then opened for the application. Nothing that
 * fails the check of its id is remembered, cached or relayed, so that a forgery cannot shut out the original (§2 S).
 */
final class PublishHandler {
    private static final int GATE_TICKS = 6;
    /** Forgotten packets are remembered by id until the last copy elsewhere has ended, against replays (§16). */
    private static final long FORGOTTEN_NS = Lifetime.MAX_MS * 1_000_000L;

    /** Sources are forged easily: all senders that have not proven theirs share what the cache grants to one. */
    private static final IpAddress STRANGERS = IpAddress.ANY;

    /** What follows from packets that come. */
    interface Listener {
        void accepted(SrpPacket packet, Origin origin);

        /** One that is known has come once more. */
        void again(SrpPacket packet, Origin origin);

        /** A fragment waits for one before it. */
        void penned(SrpPacket packet, Origin origin);
    }

    /** A state does not say which groups were joined: so long all of it counts as own, for the application to join them again. */
    private static final long REJOIN_NS = 60_000_000_000L;

    private final SrpContext context;
    private final Multicast multicast;
    private final Listener listener;
    private final Chains chains;
    private final Openings openings;
    /** Restored packets that are delivered all the same. Looked up, never iterated. */
    private Set<Bytes> unread = Set.of();
    /** Those of them whose group has not been joined yet. */
    private final Set<Bytes> owed = new HashSet<>(0);

    private long restoredOwnUntilNs = Env.NEVER;

    PublishHandler(SrpContext context, Multicast multicast, Openings openings, Listener listener) {
        this.openings = openings;
        this.context = context;
        this.multicast = multicast;
        this.listener = listener;
        chains = new Chains(context.config.limits().fragments(), context.cache);
    }

    /** Whether the packet is cached, or was seen so lately that it is not wanted again. */
    boolean knows(Bytes packetId) {
        return context.cache.get(packetId) != null || context.seenPackets.contains(packetId, context.now());
    }

    /** The first packet of a message that is not in the cache; the id itself where that is not, or where all are. */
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

    /** Whether the fragment after this one waits for its predecessors here. */
    boolean pensNext(SrpPacket packet) {
        return packet.index() >= 0 && chains.pens(packet, packet.index() + 1, context.now());
    }

    void onPublish(SrpPacket received, Origin origin) {
        if (knows(received.packetId())) {
            context.reject(SrpRejection.DUPLICATE);
            listener.again(received, origin);
            return;
        }
        SrpPacket packet = Fragments.original(received);
        switch (chains.verify(packet, context.now())) {
            case INVALID -> context.reject(SrpRejection.BAD_ID, "publish");
            case UNKNOWN -> {
                if (chains.pen(packet, origin, context.now())) {
                    listener.penned(packet, origin);
                } else {
                    context.reject(SrpRejection.PEN_FULL);
                }
            }
            case VALID -> acceptChain(packet, origin);
        }
    }

    /** Accepts a verified packet and then all that waited for it. */
    private void acceptChain(SrpPacket packet, Origin origin) {
        SrpPacket current = packet;
        Origin from = origin;
        while (true) {
            accept(current, from);
            Bytes head = current.index() > 0 ? current.previousId() : current.packetId();
            Chains.Penned<Origin> next =
                    current.index() < 0 ? null : chains.release(head, current.index() + 1, context.now());
            if (next == null) {
                return;
            }
            if (PacketIds.verify(next.packet(), current.packetId()) != PacketIds.Verdict.VALID) {
                context.reject(SrpRejection.BAD_ID, "fragment");
                return;
            }
            SrpPacket aged = left(next.packet(), Lifetime.aged(next.packet().ttlMs(), context.now() - next.sinceNs()));
            if (aged == null) {
                return;
            }
            current = aged;
            from = next.origin();
        }
    }

    private void accept(SrpPacket packet, Origin origin) {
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

    /** Remembers and caches a verified packet, and tells those that keep state. */
    void store(SrpPacket packet, @Nullable Endpoint from) {
        context.seenPackets.remember(
                packet.packetId(),
                context.now() + GATE_TICKS * context.config.timers().keepalive());
        if (context.now() >= restoredOwnUntilNs) {
            restoredOwnUntilNs = Env.NEVER;
            // Among them may be own and unread messages of a group that a later life joins.
            long spared = context.setup.indexed() ? 0 : context.config.limits().cacheBytes() / 2;
            context.cache.markForeign(kept -> !context.groups.joined(kept), spared);
        }
        boolean own = from == null || context.groups.joined(packet);
        IpAddress sender =
                from == null ? null : context.budget.isValidated(from, context.now()) ? from.ip() : STRANGERS;
        PacketCache.Outcome outcome = context.cache.insert(packet, context.now(), own, sender, context.random());
        if (packet.index() > 0) {
            chains.add(packet, context.now());
        }
        switch (outcome) {
            case PacketCache.Outcome.Inserted(List<Bytes> evicted) -> {
                context.storedAtMs = context.epochMs();
                context.emit(new SrpEvent.Stored(packet, from));
                if (!evicted.isEmpty()) {
                    // Else a replay of what was evicted would be delivered again (§16).
                    evicted.forEach(id -> context.seenPackets.remember(id, context.now() + FORGOTTEN_NS));
                    evicted.forEach(id -> context.evictions.add(id, context.now() + FORGOTTEN_NS));
                    context.emit(new SrpEvent.Removed(evicted));
                }
            }
            case PacketCache.Outcome.Duplicate() -> context.reject(SrpRejection.DUPLICATE);
            case PacketCache.Outcome.Refused(PacketCache.Refusal reason) ->
                context.reject(SrpRejection.CACHE_QUOTA, reason.toString());
        }
    }

    private static @Nullable SrpPacket left(SrpPacket packet, long ttlMs) {
        return SrpPacketFields.INSTANCE.left(packet, ttlMs);
    }

    /** Takes packets of the last life, verified again; none is delivered or relayed. */
    void restore(List<SrpPacket> packets) {
        List<SrpPacket> ordered = new ArrayList<>();
        List<Bytes> over = new ArrayList<>();
        for (SrpPacket stored : packets) {
            SrpPacket packet = left(stored, Lifetime.restored(stored.ttlMs(), context.epochMs()));
            if (packet == null) {
                over.add(stored.packetId());
            } else {
                ordered.add(packet);
            }
        }

        if (!ordered.isEmpty()) {
            restoredOwnUntilNs = context.now() + (context.setup.indexed() ? 0 : REJOIN_NS);
        }
        // Message by message, each head before its fragments: room is then made at the cost of the oldest alone.
        Map<Bytes, Integer> places = new HashMap<>();
        ordered.stream()
                .filter(packet -> packet.index() <= 0)
                .forEach(packet -> places.putIfAbsent(packet.packetId(), places.size()));
        ordered.sort(Comparator.<SrpPacket>comparingInt(
                        packet -> places.getOrDefault(packet.index() > 0 ? packet.previousId() : packet.packetId(), -1))
                .thenComparingInt(SrpPacket::index));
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
                over.add(packet.packetId());
            } else {
                context.reject(SrpRejection.BAD_ID, "restored");
            }
        }
        if (!over.isEmpty()) {
            context.emit(new SrpEvent.Removed(over));
        }
    }

    /** Expired packets go, once more into the world while they have not travelled far (§4 S). */
    void expire() {
        List<Bytes> gone = new ArrayList<>();
        for (SrpPacket packet : context.cache.expire(context.now(), 256)) {
            gone.add(packet.packetId());
            long untilNs = context.now() + FORGOTTEN_NS + Lifetime.beyondUsualNs(packet.ttlMs());
            context.seenPackets.remember(packet.packetId(), untilNs);
            // One millisecond is what has used up its time: it is not sent again.
            if (context.config.repair().rebroadcast() && packet.hops() < SrpContext.HOPS_MAX && packet.ttlMs() > 1) {
                multicast.atRandom(packet);
            }
        }
        if (!gone.isEmpty()) {
            context.emit(new SrpEvent.Removed(gone));
        }
    }

    /** Delivers what came for a group before it was joined, in this life or unread in an earlier one, the oldest first. */
    void deliverCached(ClusterKeys keys) {
        GroupId group = Groups.idOf(keys);
        List<SrpPacket> due = new ArrayList<>();
        for (Bytes id : context.cache.under("", Integer.MAX_VALUE)) {
            SrpPacket packet = context.cache.get(id);
            if (packet == null || packet.index() > 0 || !Groups.idOf(packet).equals(group)) {
                continue;
            }
            if ((owed.remove(id) || context.seenPackets.contains(id, context.now())) && !openings.wasDelivered(id)) {
                due.add(packet);
                continue;
            }
            // The cache knows its packets, but anybody can cut the same letter into others.
            Groups.Strict strict = context.groups.of(keys).strict();
            Openings.Sealed sealed = strict == null ? null : whole(packet);
            if (strict != null && sealed != null) {
                strict.know(sealed.message());
            }
        }
        due.sort(Comparator.comparingLong(packet -> context.cache.age(packet.packetId())));
        due.forEach(this::deliver);
    }

    void unread(Set<Bytes> packetIds) {
        unread = Set.copyOf(packetIds);
        owed.addAll(packetIds);
    }

    /** The messages that are here and will not be delivered from now on. */
    List<Bytes> past() {
        List<Bytes> ids = context.cache.ownAndRestored();
        ids.removeIf(unread::contains);
        openings.delivered(ids::add);
        return ids;
    }

    private void deliver(SrpPacket packet) {
        Groups.Group group = context.groups.get(packet);
        if (group == null || context.setup.indexed()) {
            return;
        }
        if (packet.index() < 0) {
            openings.add(new Openings.Sealed(group, packet, packet.message(), packet.hops()));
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
        List<SrpPacket> fragments = chains.complete(headId, numbers.indexes(), context.now());
        if (fragments != null) {
            openings.add(new Openings.Sealed(group, head, Fragments.compose(numbers, fragments), packet.hops()));
        }
    }

    /** A cached message of a joined group, opened; null where it is not whole, or does not open. */
    SrpEvent.@Nullable Delivered read(Bytes packetId) {
        SrpPacket packet = context.cache.get(packetId);
        Openings.Sealed sealed = packet == null ? null : whole(packet);
        return sealed == null ? null : openings.open(sealed, /* once= */ false);
    }

    private Openings.@Nullable Sealed whole(SrpPacket first) {
        Groups.Group group = context.groups.get(first);
        Bytes message = first.index() < 0 ? first.message() : composed(first);
        return group == null || message == null ? null : new Openings.Sealed(group, first, message, first.hops());
    }

    private @Nullable Bytes composed(SrpPacket head) {
        Fragments.Head numbers = head.index() == 0
                ? Fragments.head(head.message(), context.config.limits().fragments())
                : null;
        List<SrpPacket> fragments =
                numbers == null ? null : chains.whole(head.packetId(), numbers.indexes(), context.now());
        return numbers == null || fragments == null ? null : Fragments.compose(numbers, fragments);
    }

    /** Finds out how reference peers name a message of several packets that is whole in the cache. */
    void learnComposed(Bytes headId) {
        SrpPacket head = context.cache.get(headId);
        Bytes message = head == null || context.composed.knows(headId, context.now()) ? null : composed(head);
        if (head != null && message != null) {
            context.learnNames(head, message);
        }
    }
}
