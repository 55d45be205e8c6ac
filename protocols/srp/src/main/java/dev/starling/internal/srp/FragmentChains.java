package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.srp.cache.PacketCache;
import dev.starling.internal.srp.cache.PacketOrigin;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the id chains of fragmented messages before they are cached. It tracks the verified fragments of each head,
 * and buffers fragments whose id cannot be verified until their predecessor arrives (§2 S).
 */
final class FragmentChains {
    private static final int CHAINS_MAX = 1024;
    static final int PENDING_HEADS_MAX = 64;
    private static final long PENDING_BYTES_MAX = 4_000_000;

    /** The time for which the verification state of a message is remembered. */
    private static final long CHAIN_EXPIRY_NS = 600 * SECOND;

    /** The time without progress after which the fragments that cannot be verified yet are dropped. */
    private static final long UNVERIFIED_EXPIRY_NS = 20 * SECOND;

    /** The ids of the verified fragments of one head, by index starting at 1. */
    private static final class Chain {
        private Bytes[] ids = new Bytes[0];
        int held;
        boolean delivered;

        void add(int index, Bytes id) {
            if (index >= ids.length) {
                ids = Arrays.copyOf(ids, Math.max(index + 1, ids.length * 2));
            }
            if (ids[index] == null) {
                held++;
            }
            ids[index] = id;
        }

        @Nullable
        Bytes at(int index) {
            return index < ids.length ? ids[index] : null;
        }
    }

    /** A buffered fragment with its origin and arrival time. */
    record PendingFragment<T>(SrpPacket packet, T origin, long sinceNs) {}

    private final int fragmentsMax;
    private final PacketCache<SrpPacket> cache;
    private final ExpiringMap<Bytes, Chain> chains = new ExpiringMap<>(CHAINS_MAX);
    private final ExpiringMap<Bytes, Map<Integer, PendingFragment<PacketOrigin>>> pending =
            new ExpiringMap<>(PENDING_HEADS_MAX);
    private long pendingBytes;

    FragmentChains(int fragmentsMax, PacketCache<SrpPacket> cache) {
        this.fragmentsMax = fragmentsMax;
        this.cache = cache;
    }

    /** Verifies a packet's id against its content. Returns UNKNOWN if the predecessor of a fragment is missing. */
    PacketIds.Verdict verify(SrpPacket packet, long nowNs) {
        if (packet.index() <= 0) {
            return PacketIds.verify(packet, null);
        }
        if (packet.index() > fragmentsMax) {
            return PacketIds.Verdict.INVALID;
        }
        Bytes predecessor = packet.index() == 1
                ? packet.previousId()
                : chain(packet.previousId(), nowNs).at(packet.index() - 1);
        return predecessor == null ? PacketIds.Verdict.UNKNOWN : PacketIds.verify(packet, predecessor);
    }

    private Chain chain(Bytes head, long nowNs) {
        Chain chain = chains.get(head, nowNs);
        if (chain == null) {
            chain = new Chain();
            for (SrpPacket follower : cache.successors(head)) {
                if (follower.index() >= 1) {
                    chain.add(follower.index(), follower.packetId());
                }
            }
        }
        chains.put(head, chain, nowNs + CHAIN_EXPIRY_NS);
        return chain;
    }

    /** Records a verified fragment. */
    void add(SrpPacket fragment, long nowNs) {
        chain(fragment.previousId(), nowNs).add(fragment.index(), fragment.packetId());
    }

    /** Buffers a fragment until its predecessor arrives. Returns false if the buffer is full. */
    boolean buffer(SrpPacket fragment, PacketOrigin origin, long nowNs) {
        expirePending(nowNs);
        Map<Integer, PendingFragment<PacketOrigin>> waiting = pending.get(fragment.previousId(), nowNs);
        if (pendingBytes + fragment.message().length() > PENDING_BYTES_MAX) {
            return false;
        }
        if (waiting == null) {
            if (pending.size() >= PENDING_HEADS_MAX) {
                return false;
            }
            waiting = new TreeMap<>();
            freed(pending.put(fragment.previousId(), waiting, nowNs + UNVERIFIED_EXPIRY_NS));
        }
        if (waiting.putIfAbsent(fragment.index(), new PendingFragment<>(fragment, origin, nowNs)) == null) {
            pendingBytes += fragment.message().length();
        }
        return true;
    }

    /** Returns whether the fragment with this index of the packet's message is buffered. */
    boolean isBuffered(SrpPacket packet, int index, long nowNs) {
        Map<Integer, PendingFragment<PacketOrigin>> waiting =
                pending.get(packet.index() == 0 ? packet.packetId() : packet.previousId(), nowNs);
        return waiting != null && waiting.containsKey(index);
    }

    private void expirePending(long nowNs) {
        pending.expire(nowNs).forEach(this::freed);
    }

    private void freed(ExpiringMap.@Nullable Left<Bytes, Map<Integer, PendingFragment<PacketOrigin>>> left) {
        if (left != null) {
            for (PendingFragment<PacketOrigin> each : left.value().values()) {
                pendingBytes -= each.packet().message().length();
            }
        }
    }

    /** Removes and returns the buffered fragment with this index, or returns null. */
    @Nullable
    PendingFragment<PacketOrigin> release(Bytes head, int index, long nowNs) {
        expirePending(nowNs);
        Map<Integer, PendingFragment<PacketOrigin>> waiting = pending.get(head, nowNs);
        if (waiting == null) {
            return null;
        }
        // The remaining fragments stay buffered as long as the message makes any progress.
        pending.extend(head, nowNs + UNVERIFIED_EXPIRY_NS, nowNs);
        PendingFragment<PacketOrigin> found = waiting.remove(index);
        if (found != null) {
            pendingBytes -= found.packet().message().length();
        }
        if (waiting.isEmpty()) {
            pending.remove(head, nowNs);
        }
        return found;
    }

    /** Returns fragments 1…n the first time that all of them are verified and cached, and null otherwise. */
    @Nullable
    List<SrpPacket> takeIfComplete(Bytes head, int indexes, long nowNs) {
        Chain chain = chain(head, nowNs);
        List<SrpPacket> fragments = chain.delivered ? null : allFragments(head, indexes, nowNs);
        chain.delivered |= fragments != null;
        return fragments;
    }

    /** Returns fragments 1…n if all of them are verified and cached, and null otherwise. */
    @Nullable
    List<SrpPacket> allFragments(Bytes head, int indexes, long nowNs) {
        Chain chain = chain(head, nowNs);
        if (chain.held < indexes) {
            return null;
        }
        List<SrpPacket> fragments = new ArrayList<>(indexes);
        for (int i = 1; i <= indexes; i++) {
            Bytes id = chain.at(i);
            SrpPacket fragment = id == null ? null : cache.get(id);
            if (fragment == null) {
                return null;
            }
            fragments.add(fragment);
        }
        return fragments;
    }
}
