package dev.starling.kad;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.kad.wire.KadPeer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The known peers at one distance, in the order in which they came, and those who wait for a place. What is looked at for each question
 * lies side by side: a table has hundreds of peers, and to go to each in memory takes longer than all else.
 */
final class Bucket {
    /** Somebody who waits. */
    private record Spare(KadPeer peer, @Nullable IpAddress network, long heardNs) {}

    private static final int FIRST = 4;

    private int size;
    private @Nullable KadPeer[] peers = new KadPeer[FIRST];
    /** The 64 highest bits of their keys. */
    private long[] places = new long[FIRST];
    /** Hashes of their ids. */
    private int[] ids = new int[FIRST];

    private int[] failures = new int[FIRST];
    private long[] heardNs = new long[FIRST];
    /** Those that are counted; null while there is none. */
    private @Nullable IpAddress @Nullable [] networks;

    /** The latest last. */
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

    /** Where a peer is; −1 where it is not. */
    int find(PeerId id) {
        int hash = id.hashCode();
        for (int i = 0; i < size; i++) {
            if (ids[i] == hash && peer(i).id().equals(id)) {
                return i;
            }
        }
        return -1;
    }

    /** The first who has not answered when last asked; −1 where all have. */
    int doubtful() {
        for (int i = 0; i < size; i++) {
            if (failures[i] > 0) {
                return i;
            }
        }
        return -1;
    }

    /** How many are in a network. */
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

    /** Somebody known has answered. */
    void heard(int at, long nowNs) {
        heardNs[at] = nowNs;
        failures[at] = 0;
    }

    /** Somebody known is at these addresses now. */
    void moved(int at, KadPeer peer) {
        peers[at] = peer;
    }

    /** How often in a row somebody has not answered now. */
    int failed(int at) {
        return ++failures[at];
    }

    // ---- those who wait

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

    /** Takes a place in a table. */
    @FunctionalInterface
    interface Taker {
        /** Whether it has one now. */
        boolean take(KadPeer peer, @Nullable IpAddress network, long heardNs);
    }

    /** Whether one of those who wait has taken a place, the latest first; who may not waits no more. */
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
