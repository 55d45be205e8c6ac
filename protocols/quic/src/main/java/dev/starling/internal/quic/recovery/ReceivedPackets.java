package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Env;
import dev.starling.internal.quic.wire.AckFrame;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.PacketNumbers;
import dev.starling.internal.quic.wire.RangeSet;
import dev.starling.internal.quic.wire.WireWriter;

/** The received packet numbers of one space. It detects duplicates and schedules acknowledgments (RFC 9000 §12.3 and §13.2). */
public final class ReceivedPackets implements FrameOwner {
    /** The default max_ack_delay of 25 ms, less a margin for late timers. */
    private static final long ACK_DELAY_NS = 20 * MS;

    /** The unit of the ACK Delay field with the default exponent. */
    private static final long DELAY_UNIT_NS = 8000;

    /** This exceeds the ranges of one ACK frame, so that a late packet is still accepted on a fast path that reorders. */
    private static final int RANGES_MAX = 512;

    private final RangeSet numbers = new RangeSet();

    /** Lower numbers have been forgotten, and count as duplicates. */
    private long floor;

    /** The remote peer has received an ACK frame for all lower numbers. */
    private long unconfirmedFrom;

    private long largest = PacketNumbers.NONE;
    private long largestAtReordering = PacketNumbers.NONE;
    private long largestNs;
    private long ackNs = Env.NEVER;
    private boolean unreported;

    public long largest() {
        return largest;
    }

    public boolean isDuplicate(long number) {
        return number <= largest && (number < floor || numbers.intersects(number, number + 1));
    }

    /** Records a processed packet. The second ack-eliciting one, and one out of order, are acknowledged without delay. */
    public void add(long number, boolean ackEliciting, boolean urgent, long nowNs) {
        if (ackEliciting) {
            ackNs = urgent || ackNs != Env.NEVER || number != largest + 1 ? nowNs : nowNs + ACK_DELAY_NS;
        }
        if (number > largest) {
            largest = number;
            largestNs = nowNs;
        } else {
            largestAtReordering = largest;
        }
        unreported = true;
        unconfirmedFrom = Math.min(unconfirmedFrom, number);
        numbers.add(number, number + 1);
        if (numbers.size() > RANGES_MAX) {
            floor = numbers.end(0);
            numbers.remove(0, floor);
        }
    }

    /** Returns the time at which an ACK frame must be sent, even in a packet of its own. */
    public long deadlineNs() {
        return ackNs;
    }

    /** Writes an ACK frame if it has new information, or in any case into a probe, because the last one may have been lost. Returns whether it did. */
    public boolean write(WireWriter out, SentPacket packet, boolean probe, long nowNs) {
        boolean wanted = unreported || (probe && !numbers.isEmpty());
        if (wanted) {
            AckFrame.write(out, numbers, unconfirmedFrom, (nowNs - largestNs) / DELAY_UNIT_NS);
            packet.add(this, FrameType.ACK, largest, 0);
        }
        return wanted;
    }

    /** Records that the packet of the last {@link #write} is being sent. */
    public void onAckSent() {
        unreported = false;
        ackNs = Env.NEVER;
    }

    @Override
    public void onAcked(int type, long value, int length) {
        // An older frame lacks the packet that arrived out of order.
        if (value > largestAtReordering) {
            unconfirmedFrom = Math.max(unconfirmedFrom, value + 1);
        }
    }
}
