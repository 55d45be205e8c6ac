package dev.starling.internal.torrent.swarm;

import dev.starling.internal.torrent.wire.WireMessage.Block;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;

/** The outstanding block requests to one peer, and their limit, which follows its throughput. */
final class RequestWindow {
    static final int SIZE_MIN = 4;
    private static final int LATE_MAX = 1_000;
    /**
     * The snub timeout. A peer that delivers nothing for this long gets one request at a time, and its other blocks are
     * reassigned.
     */
    private static final long SNUB_TIMEOUT_NS = 20_000_000_000L;

    final Set<Block> requested = new LinkedHashSet<>();
    /** The cancelled or timed-out requests, whose blocks may still arrive. */
    private final SequencedSet<Block> late = new LinkedHashSet<>();

    private int size = SIZE_MIN;
    private boolean slowStart = true;
    private int blocksThisSecond;
    private long lastBlockNs;
    private boolean snubbed;

    /** Returns the number of blocks that may be outstanding. */
    int size() {
        return snubbed ? 1 : size;
    }

    boolean isSnubbed() {
        return snubbed;
    }

    void add(Block block, long nowNs) {
        lastBlockNs = requested.isEmpty() ? nowNs : lastBlockNs;
        requested.add(block);
    }

    void markLate(Block block) {
        if (late.size() >= LATE_MAX) {
            late.removeFirst();
        }
        late.add(block);
    }

    boolean removeLate(Block block) {
        return late.remove(block);
    }

    void onBlocks(int blocks, long nowNs) {
        blocksThisSecond += blocks;
        size += slowStart ? blocks : 0;
        lastBlockNs = nowNs;
        snubbed = false;
    }

    /** Adjusts the size, and returns whether the outstanding requests have timed out. Called once per second. */
    boolean tick(long nowNs) {
        // After slow start, the window is two seconds of the peer's throughput.
        slowStart &= 2 * blocksThisSecond >= size;
        size = slowStart ? size : Math.max(SIZE_MIN, 2 * blocksThisSecond);
        blocksThisSecond = 0;
        boolean timedOut = !requested.isEmpty() && nowNs - lastBlockNs > SNUB_TIMEOUT_NS;
        snubbed |= timedOut;
        return timedOut;
    }
}
