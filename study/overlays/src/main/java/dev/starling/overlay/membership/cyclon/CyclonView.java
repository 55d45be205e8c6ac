package dev.starling.overlay.membership.cyclon;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/** A Cyclon view: a bounded list of peers, each with the number of periods since that peer created the entry. */
final class CyclonView {
    static final int NO_PEER = -1;

    private final int[] peers;
    private final int[] ages;
    private int size;

    CyclonView(int max) {
        peers = new int[max];
        ages = new int[max];
    }

    int size() {
        return size;
    }

    boolean full() {
        return size == peers.length;
    }

    int peer(int index) {
        return peers[index];
    }

    int age(int index) {
        return ages[index];
    }

    int[] peers() {
        return Arrays.copyOf(peers, size);
    }

    int indexOf(int peer) {
        for (int i = 0; i < size; i++) {
            if (peers[i] == peer) {
                return i;
            }
        }
        return NO_PEER;
    }

    void add(int peer, int age) {
        peers[size] = peer;
        ages[size++] = age;
    }

    void set(int index, int peer, int age) {
        peers[index] = peer;
        ages[index] = age;
    }

    /** Removes an entry and moves the last entry into its slot. */
    void removeAt(int index) {
        size--;
        peers[index] = peers[size];
        ages[index] = ages[size];
    }

    /** Increments the age of every entry. */
    void incrementAges() {
        for (int i = 0; i < size; i++) {
            ages[i] = Math.min(Integer.MAX_VALUE - 1, ages[i]) + 1;
        }
    }

    /** Returns the index of the oldest entry, or of the first one in a tie. */
    int oldest() {
        int oldest = 0;
        for (int i = 1; i < size; i++) {
            if (ages[i] > ages[oldest]) {
                oldest = i;
            }
        }
        return oldest;
    }

    /** Moves {@code count} randomly chosen entries to the front. */
    void drawToFront(int count, RandomGenerator random) {
        for (int i = 0; i < count; i++) {
            int drawn = i + random.nextInt(size - i);
            int peer = peers[i];
            int age = ages[i];
            set(i, peers[drawn], ages[drawn]);
            set(drawn, peer, age);
        }
    }
}
