package dev.starling.internal.simulator;

import dev.starling.internal.simulator.random.Distributions;
import dev.starling.internal.simulator.random.RandomStreams;
import dev.starling.sim.LinkModel;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The state of a site's access link: the times at which its queues drain, and its burst loss state. */
final class AccessLinkState {
    private final int number;

    @Nullable
    LinkModel own;

    private long upFreeNs;
    private long downFreeNs;
    private boolean bad;
    private long burstUntilNs;
    private @Nullable SplittableRandom random;

    AccessLinkState(int number) {
        this.number = number;
    }

    /** Queues a datagram on the uplink. Returns the time at which its last bit is sent, or −1 if the queue is full. */
    long upNs(long nowNs, int bytes, LinkModel model) {
        long done = queued(nowNs, upFreeNs, bytes, model.bitsPerSecond(), model.queueBytes());
        upFreeNs = done < 0 ? upFreeNs : done;
        return done;
    }

    /**
     * Queues a TCP flight on the uplink and returns the time at which its last bit is sent. A stream waits for its turn
     * and never overflows this queue.
     */
    long upFlightNs(long nowNs, int bytes, LinkModel model) {
        upFreeNs = Math.max(nowNs, upFreeNs) + (long) (bytes * (8e9 / model.bitsPerSecond()));
        return upFreeNs;
    }

    /**
     * Queues a datagram on the downlink. Returns the time at which its last bit arrives, or −1 if the queue is full.
     */
    long downNs(long nowNs, int bytes, LinkModel model) {
        long done = queued(nowNs, downFreeNs, bytes, model.downBitsPerSecond(), model.queueBytes());
        downFreeNs = done < 0 ? downFreeNs : done;
        return done;
    }

    /** Returns the free space in the downlink's queue, in bytes. */
    long downRoom(long nowNs, LinkModel model) {
        double waiting = Math.max(0, downFreeNs - nowNs) * (model.downBitsPerSecond() / 8e9);
        return (long) Math.max(0, model.queueBytes() - waiting);
    }

    private static long queued(long nowNs, long freeNs, int bytes, long bitsPerSecond, int queueBytes) {
        double nsPerByte = 8e9 / bitsPerSecond;
        double waiting = Math.max(0, freeNs - nowNs) / nsPerByte;
        return waiting + bytes > queueBytes ? -1 : Math.max(nowNs, freeNs) + (long) (bytes * nsPerByte);
    }

    /** Returns whether the link is in its bad state. */
    boolean inBurst(long nowNs, LinkModel.Burst burst, RandomStreams streams) {
        SplittableRandom drawn = random;
        if (drawn == null) {
            drawn = streams.of("burst", number);
            random = drawn;
            burstUntilNs = nowNs + drawDuration(burst.good().toNanos(), drawn);
        }
        while (burstUntilNs <= nowNs) {
            bad = !bad;
            burstUntilNs += Math.max(1, drawDuration((bad ? burst.bad() : burst.good()).toNanos(), drawn));
        }
        return bad;
    }

    private static long drawDuration(long meanNs, SplittableRandom random) {
        return (long) (Distributions.exponential(random) * meanNs);
    }
}
