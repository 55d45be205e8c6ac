package dev.starling.overlay.membership.hyparview;

import java.util.random.RandomGenerator;

/** HyParView's active view: the linked peers, each with the number of periods since its last message. */
final class ActiveView {
    static final int NO_PEER = -1;

    private final int[] peers;
    private final byte[] silent;
    private int size;

    ActiveView(int max) {
        peers = new int[max];
        silent = new byte[max];
    }

    int size() {
        return size;
    }

    int at(int index) {
        return peers[index];
    }

    boolean full() {
        return size == peers.length;
    }

    boolean contains(int peer) {
        return indexOf(peer) >= 0;
    }

    /** Adds a peer. The view must not be full. */
    void add(int peer) {
        peers[size] = peer;
        silent[size++] = 0;
    }

    boolean remove(int peer) {
        int index = indexOf(peer);
        if (index < 0) {
            return false;
        }
        System.arraycopy(peers, index + 1, peers, index, --size - index);
        System.arraycopy(silent, index + 1, silent, index, size - index);
        return true;
    }

    void resetSilence(int peer) {
        int index = indexOf(peer);
        if (index >= 0) {
            silent[index] = 0;
        }
    }

    /** Increments the silent period count of every neighbour. */
    void age() {
        for (int i = 0; i < size; i++) {
            silent[i] = (byte) Math.min(Byte.MAX_VALUE, silent[i] + 1);
        }
    }

    /** Returns a neighbour that has been silent for more than the given number of periods, or {@link #NO_PEER}. */
    int silentFor(int periods) {
        for (int i = 0; i < size; i++) {
            if (silent[i] > periods) {
                return peers[i];
            }
        }
        return NO_PEER;
    }

    /** Returns a random neighbour other than the two given peers, or {@link #NO_PEER} if there is no such neighbour. */
    int draw(RandomGenerator random, int except, int orExcept) {
        int candidates = 0;
        for (int i = 0; i < size; i++) {
            candidates += peers[i] == except || peers[i] == orExcept ? 0 : 1;
        }
        if (candidates == 0) {
            return NO_PEER;
        }
        int drawn = random.nextInt(candidates);
        for (int i = 0; i < size; i++) {
            if (peers[i] != except && peers[i] != orExcept && drawn-- == 0) {
                return peers[i];
            }
        }
        return NO_PEER;
    }

    private int indexOf(int peer) {
        for (int i = 0; i < size; i++) {
            if (peers[i] == peer) {
                return i;
            }
        }
        return -1;
    }
}
