package dev.starling.overlay.snapshot;

import java.util.TreeSet;

/** The sequence numbers received on a channel. It counts each message once, regardless of duplicates and reordering. */
final class ReceiveWindow {
    private final int beyondMax;
    private final TreeSet<Long> beyond = new TreeSet<>();
    private long upTo;

    /**
     * Creates an empty window.
     *
     * @param beyondMax the maximum number of messages that may arrive ahead of a missing one
     */
    ReceiveWindow(int beyondMax) {
        this.beyondMax = beyondMax;
    }

    /** Records a sequence number. Returns false if it is a duplicate or the reordering limit is reached. */
    boolean add(long sequence) {
        if (sequence <= upTo || beyond.contains(sequence) || (sequence > upTo + 1 && beyond.size() >= beyondMax)) {
            return false;
        }
        beyond.add(sequence);
        while (!beyond.isEmpty() && beyond.first() == upTo + 1) {
            beyond.pollFirst();
            upTo++;
        }
        return true;
    }

    long count() {
        return upTo + beyond.size();
    }
}
