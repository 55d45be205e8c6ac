package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.srp.cache.PacketCache;
import dev.starling.internal.srp.cache.PacketLifetime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Protects stored packets from a wrong wall clock, from which their expiry times are computed (§14). When the clock
 * jumps forward, the cached packets are stored again with later times. Packets that seem expired at the start stay in
 * the store for a while, and return to the cache if the clock is set back.
 */
final class StoredExpiries {
    /** The smallest change of the wall clock against the monotonic clock that counts as a jump. */
    private static final long JUMP_MS = 60_000;

    /** The time for which packets are withheld. A default lifetime has ended by then, whatever the clock says. */
    private static final long WITHHELD_NS = PacketLifetime.MAX_MS * MS;

    /** The renewal is paced, because a store queues fewer writes than the cache has packets. */
    private static final int RENEWED_AT_ONCE = 1024;

    private static final long RENEWAL_INTERVAL_NS = 100 * MS;

    private final SrpContext context;
    /** The cached packets that must still be stored again, oldest first. */
    private final Deque<Bytes> outdated = new ArrayDeque<>(0);
    /** The packets that have seemed expired, in their stored form and order. */
    private final List<SrpPacket> withheld = new ArrayList<>(0);

    private long renewalNs = Env.NEVER;
    private long withheldUntilNs = Env.NEVER;
    private long offsetWhenWithheldMs;
    /** The lowest offset of the wall clock with which a cached packet may have been stored. */
    private long lowestOffsetMs = Long.MAX_VALUE;

    StoredExpiries(SrpContext context) {
        this.context = context;
    }

    private long offsetMs() {
        return context.epochMs() - context.now() / MS;
    }

    /** Notes the wall clock with which packets are about to be stored. */
    void storing() {
        context.storedAtMs = context.epochMs();
        lowestOffsetMs = Math.min(lowestOffsetMs, offsetMs());
    }

    /**
     * Withholds the latest of the packets that seem expired, as far as the cache has space left for them.
     *
     * @return the ids of the others, which the store must delete
     */
    List<Bytes> withhold(List<SrpPacket> expired) {
        withheld.addAll(expired);
        long spaceBytes = context.config.limits().cacheBytes() - context.cache.bytes();
        Set<Bytes> discarded = new HashSet<>();
        for (SrpPacket packet : withheld.stream()
                .sorted(Comparator.comparingLong(SrpPacket::ttlMs).reversed())
                .toList()) {
            spaceBytes -= Math.max(PacketCache.CHARGE_MIN, SrpCodec.encodedBytes(packet));
            if (spaceBytes < 0) {
                discarded.add(packet.packetId());
            }
        }
        List<Bytes> ids = withheld.stream()
                .map(SrpPacket::packetId)
                .filter(discarded::contains)
                .toList();
        withheld.removeIf(packet -> discarded.contains(packet.packetId()));
        offsetWhenWithheldMs = offsetMs();
        withheldUntilNs = withheld.isEmpty() ? Env.NEVER : Math.min(withheldUntilNs, context.now() + WITHHELD_NS);
        return ids;
    }

    /** Compares the clocks, and returns the withheld packets that must be restored again because the wall clock went back. */
    List<SrpPacket> tick() {
        long offsetMs = offsetMs();
        if (offsetMs - JUMP_MS > lowestOffsetMs) {
            lowestOffsetMs = Long.MAX_VALUE;
            outdated.clear();
            outdated.addAll(context.cache.ids());
            renewalNs = context.now();
        }
        if (context.now() >= renewalNs) {
            renew();
        }
        if (withheld.isEmpty()) {
            return List.of();
        }
        boolean setBack = offsetMs < offsetWhenWithheldMs - JUMP_MS;
        if (!setBack && context.now() < withheldUntilNs) {
            return List.of();
        }
        // A neighbour may have sent a packet again, which has replaced the stored one.
        List<SrpPacket> released = withheld.stream()
                .filter(packet -> !context.cache.contains(packet.packetId()))
                .toList();
        withheld.clear();
        withheldUntilNs = Env.NEVER;
        if (setBack || released.isEmpty()) {
            return released;
        }
        context.emit(
                new SrpEvent.Removed(released.stream().map(SrpPacket::packetId).toList()));
        return List.of();
    }

    /** Returns the time at which the next packets are renewed. Anything else can wait for the machine's next tick. */
    long deadlineNs() {
        return renewalNs;
    }

    private void renew() {
        List<SrpPacket> packets = new ArrayList<>();
        while (packets.size() < RENEWED_AT_ONCE && !outdated.isEmpty()) {
            SrpPacket packet = context.cache.forSending(outdated.remove(), context.now());
            if (packet != null) {
                packets.add(packet);
            }
        }
        renewalNs = outdated.isEmpty() ? Env.NEVER : context.now() + RENEWAL_INTERVAL_NS;
        if (!packets.isEmpty()) {
            storing();
            context.emit(new SrpEvent.Renewed(packets));
        }
    }
}
