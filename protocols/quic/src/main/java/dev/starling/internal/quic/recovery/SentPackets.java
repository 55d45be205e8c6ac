package dev.starling.internal.quic.recovery;

import dev.starling.core.Env;
import dev.starling.internal.quic.wire.PacketNumbers;
import dev.starling.internal.quic.wire.RangeSet;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/** The sending state of one packet number space: a ring of packets in ascending order, from the oldest that is neither acknowledged nor lost. */
final class SentPackets {
    private static final SentPacket[] NONE = {};
    private static final int REMEMBERED_RANGES = 16;
    private static final int SKIP_PERIOD_MIN = 64;
    private static final int SKIP_PERIOD_MAX = 8192;
    private static final int RECORD_BYTES = 192;
    private static final int FRAME_BYTES = 40;
    /** A ring of this size is not worth trimming. */
    private static final int SMALL_RING = 32;

    /** Numbers that were never used. An acknowledgment of one exposes an optimistic ACK attack (RFC 9000 §21.4). */
    final RangeSet skipped = new RangeSet();

    Reordering reordering = new Reordering();

    long nextNumber;
    long largestAcked = PacketNumbers.NONE;
    long lastAckElicitingNs;
    long lossNs = Env.NEVER;
    long bytesInFlight;

    /** The number of probe packets that a probe timeout still demands. */
    int probes;

    private SentPacket[] ring = NONE;
    private int head;
    private int size;
    private long frames;
    /** The last time at which more than a quarter of the ring was in use. */
    private long crowdedNs;

    private long nextSkipped = PacketNumbers.NONE;

    int size() {
        return size;
    }

    SentPacket get(int index) {
        return ring[(head + index) & (ring.length - 1)];
    }

    /** Returns an empty record with the next number, which joins the ring only with {@link #keepDraft}. */
    SentPacket draft() {
        if (size == ring.length) {
            SentPacket[] larger = new SentPacket[Math.max(2, 2 * size)];
            Arrays.setAll(larger, index -> index < size ? get(index) : new SentPacket());
            ring = larger;
            head = 0;
        }
        SentPacket packet = get(size);
        packet.clear();
        packet.number = nextNumber;
        return packet;
    }

    /** A ring that is not worth trimming is part of a connection's fixed cost. */
    long memoryBytes() {
        return (long) Math.max(0, ring.length - SMALL_RING) * RECORD_BYTES + frames * FRAME_BYTES;
    }

    void keepDraft() {
        SentPacket packet = get(size++);
        frames += packet.frames;
        if (size > ring.length / 4) {
            crowdedNs = packet.sentNs;
        }
    }

    /** Returns whether the ring is large, and has been mostly empty since the given time. */
    boolean isOversizedSince(long timeNs) {
        return ring.length > SMALL_RING && crowdedNs < timeNs;
    }

    void skipAtRandom(RandomGenerator random) {
        if (nextNumber == nextSkipped) {
            remember(skipped, nextNumber++);
        }
        if (nextNumber > nextSkipped) {
            int period = Math.clamp(nextNumber, SKIP_PERIOD_MIN, SKIP_PERIOD_MAX);
            nextSkipped = nextNumber + 1 + Math.floorMod(random.nextInt(), period);
        }
    }

    private static void remember(RangeSet numbers, long number) {
        numbers.add(number, number + 1);
        if (numbers.size() > REMEMBERED_RANGES) {
            numbers.remove(0, numbers.end(0));
        }
    }

    /** Returns the index of the first packet with at least this number, or the size if no packet has one. */
    int indexOf(long number) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle).number < number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    void removeFirst() {
        frames -= get(0).frames;
        get(0).clear();
        head = (head + 1) & (ring.length - 1);
        size--;
    }

    /** Makes the owners queue the frames of the oldest packets in flight again. */
    void requeue(int packetsMax) {
        int left = packetsMax;
        for (int i = 0; i < size && left > 0; i++) {
            SentPacket packet = get(i);
            if (packet.ackEliciting && !packet.acked) {
                packet.reportLost();
                left--;
            }
        }
    }

    /** Forgets all packets and releases their memory. */
    void clear() {
        ring = NONE;
        head = 0;
        frames = 0;
        size = 0;
        bytesInFlight = 0;
        probes = 0;
        lossNs = Env.NEVER;
    }
}
