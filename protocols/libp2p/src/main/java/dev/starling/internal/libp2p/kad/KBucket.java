package dev.starling.internal.libp2p.kad;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A k-bucket: the known peers at one distance in insertion order, and a replacement cache. The fields that every
 * request reads are stored in parallel arrays, because following pointers to hundreds of peer objects would dominate
 * the cost.
 */
final class KBucket {
    /** An entry of the replacement cache. */
    private record Replacement(KadPeer peer, @Nullable IpAddress network, long lastSeenNs) {}

    private static final int INITIAL_CAPACITY = 4;

    private int size;
    private @Nullable KadPeer[] peers = new KadPeer[INITIAL_CAPACITY];
    /** The 64 most significant bits of each peer's key. */
    private long[] keyPrefixes = new long[INITIAL_CAPACITY];
    /** The hash code of each peer's id. */
    private int[] ids = new int[INITIAL_CAPACITY];

    private int[] failures = new int[INITIAL_CAPACITY];
    private long[] lastSeenNs = new long[INITIAL_CAPACITY];
    /** Each peer's network prefix, if it counts towards the diversity limits. The array is null until one does. */
    private @Nullable IpAddress @Nullable [] networks;

    /** The replacement cache, with the most recent entry last. */
    private final List<Replacement> replacements = new ArrayList<>(0);

    long refreshedNs;

    int size() {
        return size;
    }

    KadPeer peer(int index) {
        KadPeer peer = peers[index];
        if (peer == null) {
            throw new IndexOutOfBoundsException(index);
        }
        return peer;
    }

    long keyPrefix(int index) {
        return keyPrefixes[index];
    }

    boolean isFailing(int index) {
        return failures[index] > 0;
    }

    long lastSeenNs(int index) {
        return lastSeenNs[index];
    }

    @Nullable
    IpAddress network(int index) {
        return networks == null ? null : networks[index];
    }

    /** Returns the index of a peer, or −1 if it is not in the bucket. */
    int find(PeerId id) {
        int hash = id.hashCode();
        for (int i = 0; i < size; i++) {
            if (ids[i] == hash && peer(i).id().equals(id)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the index of the first peer whose last request failed, or −1 if there is no such peer. */
    int firstFailing() {
        for (int i = 0; i < size; i++) {
            if (failures[i] > 0) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the number of peers in the given network. */
    int countInNetwork(IpAddress network) {
        int count = 0;
        for (int i = 0; i < size; i++) {
            count += network.equals(network(i)) ? 1 : 0;
        }
        return count;
    }

    void add(KadPeer peer, @Nullable IpAddress network, long nowNs) {
        if (size == peers.length) {
            int more = size + size / 2 + 2;
            peers = Arrays.copyOf(peers, more);
            keyPrefixes = Arrays.copyOf(keyPrefixes, more);
            ids = Arrays.copyOf(ids, more);
            failures = Arrays.copyOf(failures, more);
            lastSeenNs = Arrays.copyOf(lastSeenNs, more);
            networks = networks == null ? null : Arrays.copyOf(networks, more);
        }
        if (network != null && networks == null) {
            networks = new IpAddress[peers.length];
        }
        if (networks != null) {
            networks[size] = network;
        }
        peers[size] = peer;
        keyPrefixes[size] = KadKey.ofPeer(peer).first();
        ids[size] = peer.id().hashCode();
        failures[size] = 0;
        lastSeenNs[size] = nowNs;
        size++;
    }

    void remove(int index) {
        int behind = --size - index;
        System.arraycopy(peers, index + 1, peers, index, behind);
        System.arraycopy(keyPrefixes, index + 1, keyPrefixes, index, behind);
        System.arraycopy(ids, index + 1, ids, index, behind);
        System.arraycopy(failures, index + 1, failures, index, behind);
        System.arraycopy(lastSeenNs, index + 1, lastSeenNs, index, behind);
        if (networks != null) {
            System.arraycopy(networks, index + 1, networks, index, behind);
            networks[size] = null;
        }
        peers[size] = null;
    }

    /** Records a response from the peer at the given index. */
    void markSeen(int index, long nowNs) {
        lastSeenNs[index] = nowNs;
        failures[index] = 0;
    }

    /** Updates the addresses of the peer at the given index. */
    void updateAddresses(int index, KadPeer peer) {
        peers[index] = peer;
    }

    /** Records a failed request, and returns the peer's number of consecutive failures. */
    int countFailure(int index) {
        return ++failures[index];
    }

    // ---- replacement cache

    void addReplacement(KadPeer peer, @Nullable IpAddress network, long nowNs, int max) {
        removeReplacement(peer);
        replacements.add(new Replacement(peer, network, nowNs));
        if (replacements.size() > max) {
            replacements.removeFirst();
        }
    }

    void removeReplacement(KadPeer peer) {
        for (int i = 0; i < replacements.size(); i++) {
            if (replacements.get(i).peer.equals(peer)) {
                replacements.remove(i);
                return;
            }
        }
    }

    /** Inserts a replacement into the routing table. */
    @FunctionalInterface
    interface Inserter {
        /** Returns whether the peer was inserted. */
        boolean insert(KadPeer peer, @Nullable IpAddress network, long lastSeenNs);
    }

    /**
     * Offers the replacements to {@code taker}, most recent first, and returns whether it accepted one. Rejected
     * replacements are discarded.
     */
    boolean promoteReplacement(Inserter inserter) {
        while (!replacements.isEmpty()) {
            Replacement next = replacements.removeLast();
            if (inserter.insert(next.peer, next.network, next.lastSeenNs)) {
                return true;
            }
        }
        return false;
    }
}
