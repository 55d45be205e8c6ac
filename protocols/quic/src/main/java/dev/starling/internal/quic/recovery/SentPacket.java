package dev.starling.internal.quic.recovery;

import dev.starling.internal.quic.wire.FrameType;
import java.util.Arrays;

/** The record of a packet that awaits acknowledgment (RFC 9002 appendix A.1.1). Instances are reused. */
public final class SentPacket {
    /** A record that has had more frames does not keep their space. */
    private static final int REUSED_FRAMES_MAX = 8;

    long number;
    long sentNs;
    int bytes;
    boolean ackEliciting;
    boolean mtuProbe;
    boolean acked;

    /** The number of datagrams before this packet's in the batch that the driver received. */
    int batchPosition;

    // The state of the DeliveryRate when the packet was sent.
    long deliveredBytes;
    long deliveredNs;
    long flightStartNs;
    boolean applicationLimited;

    private FrameOwner[] owners = new FrameOwner[2];

    /** Two entries for each frame: its value, and its length above its type. */
    private long[] fields = new long[4];

    int frames;

    SentPacket() {}

    public long number() {
        return number;
    }

    public boolean isAckEliciting() {
        return ackEliciting;
    }

    /** Records an ack-eliciting frame that is never retransmitted. */
    public void markAckEliciting() {
        ackEliciting = true;
    }

    public void setBatchPosition(int position) {
        batchPosition = position;
    }

    public void markMtuProbe() {
        ackEliciting = true;
        mtuProbe = true;
    }

    /** Records a frame, with a value such as an offset or a limit, and the length of its data. */
    public void add(FrameOwner owner, int type, long value, int length) {
        if (frames == owners.length) {
            owners = Arrays.copyOf(owners, 2 * frames);
            fields = Arrays.copyOf(fields, 4 * frames);
        }
        owners[frames] = owner;
        fields[2 * frames] = value;
        fields[2 * frames + 1] = (long) length << Integer.SIZE | type;
        frames++;
        ackEliciting |= FrameType.isAckEliciting(type);
    }

    void reportAcked() {
        for (int i = 0; i < frames; i++) {
            owners[i].onAcked((int) fields[2 * i + 1], fields[2 * i], (int) (fields[2 * i + 1] >> Integer.SIZE));
        }
    }

    void reportLost() {
        for (int i = 0; i < frames; i++) {
            owners[i].onLost((int) fields[2 * i + 1], fields[2 * i], (int) (fields[2 * i + 1] >> Integer.SIZE));
        }
    }

    void clear() {
        Arrays.fill(owners, 0, frames, null);
        if (frames > REUSED_FRAMES_MAX) {
            owners = new FrameOwner[REUSED_FRAMES_MAX];
            fields = new long[2 * REUSED_FRAMES_MAX];
        }
        frames = 0;
        ackEliciting = false;
        mtuProbe = false;
        acked = false;
        batchPosition = 0;
    }
}
