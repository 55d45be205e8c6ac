package dev.starling.kad;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.kad.wire.KadPeer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A k-bucket: the known peers at one distance in insertion order, and a replacement cache. The fields that every
 * request reads are stored in parallel arrays, because following pointers to hundreds of peer objects would dominate
 * the cost.
 */
final class Bucket {
    /** An entry of the replacement cache. */
    private record Spare(KadPeer peer, @Nullable IpAddress network, long heardNs) {}

    private static final int FIRST = 4;

    private int size;
    private @Nullable KadPeer[] peers = new KadPeer[FIRST];
    /** The 64 most significant bits of each peer's key. */
    private long[] places = new long[FIRST];
    /** The hash code of each peer's id. */
    private int[] ids = new int[FIRST];

    private int[] failures = new int[FIRST];
    private long[] heardNs = new long[FIRST];
    /** Each peer's network prefix, if it counts towards the diversity limits. The array is null until one does. */
    private @Nullable IpAddress @Nullable [] networks;

    /** The replacement cache, with the most recent entry last. */
    private final List<Spare> spares = new ArrayList<>(0);

    long lookedAtNs;

    int size() {
        return size;
    }

    KadPeer peer(int at) {
        KadPeer peer = peers[at];
        if (peer == null) {
            throw new IndexOutOfBoundsException(at);
        }
        return peer;
    }

    long place(int at) {
        return places[at];
    }

    boolean isDoubtful(int at) {
        return failures[at] > 0;
    }

    long heardNs(int at) {
        return heardNs[at];
    }

    @Nullable
    IpAddress network(int at) {
        return networks == null ? null : networks[at];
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
    int doubtful() {
        for (int i = 0; i < size; i++) {
            if (failures[i] > 0) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the number of peers in the given network. */
    int in(IpAddress network) {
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
            places = Arrays.copyOf(places, more);
            ids = Arrays.copyOf(ids, more);
            failures = Arrays.copyOf(failures, more);
            heardNs = Arrays.copyOf(heardNs, more);
            networks = networks == null ? null : Arrays.copyOf(networks, more);
        }
        if (network != null && networks == null) {
            networks = new IpAddress[peers.length];
        }
        if (networks != null) {
            networks[size] = network;
        }
        peers[size] = peer;
        places[size] = peer.key().first();
        ids[size] = peer.id().hashCode();
        failures[size] = 0;
        heardNs[size] = nowNs;
        size++;
    }

    void remove(int at) {
        int behind = --size - at;
        System.arraycopy(peers, at + 1, peers, at, behind);
        System.arraycopy(places, at + 1, places, at, behind);
        System.arraycopy(ids, at + 1, ids, at, behind);
        System.arraycopy(failures, at + 1, failures, at, behind);
        System.arraycopy(heardNs, at + 1, heardNs, at, behind);
        if (networks != null) {
            System.arraycopy(networks, at + 1, networks, at, behind);
            networks[size] = null;
        }
        peers[size] = null;
    }

    /** Records a response from the peer at the given index. */
    void heard(int at, long nowNs) {
        heardNs[at] = nowNs;
        failures[at] = 0;
    }

    /** Updates the addresses of the peer at the given index. */
    void moved(int at, KadPeer peer) {
        peers[at] = peer;
    }

    /** Records a failed request, and returns the peer's number of consecutive failures. */
    int failed(int at) {
        return ++failures[at];
    }

    // ---- replacement cache

    void waits(KadPeer peer, @Nullable IpAddress network, long nowNs, int max) {
        waitsNoMore(peer);
        spares.add(new Spare(peer, network, nowNs));
        if (spares.size() > max) {
            spares.removeFirst();
        }
    }

    void waitsNoMore(KadPeer peer) {
        for (int i = 0; i < spares.size(); i++) {
            if (spares.get(i).peer.equals(peer)) {
                spares.remove(i);
                return;
            }
        }
    }

    /** Inserts a replacement into the routing table. */
    @FunctionalInterface
    interface Taker {
        /** Returns whether the peer was inserted. */
        boolean take(KadPeer peer, @Nullable IpAddress network, long heardNs);
    }

    /**
     * Offers the replacements to {@code taker}, most recent first, and returns whether it accepted one. Rejected
     * replacements are discarded.
     */
    boolean fill(Taker taker) {
        while (!spares.isEmpty()) {
            Spare next = spares.removeLast();
            if (taker.take(next.peer, next.network, next.heardNs)) {
                return true;
            }
        }
        return false;
    }
}
