package dev.starling.internal.simulator.tcp;

import dev.starling.core.Endpoint;
import dev.starling.internal.simulator.time.SimEvent;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A control segment or a flight of data segments that travels as one event. The same object goes from the sender to the
 * receiver, or back to the sender for retransmission.
 */
public final class TcpSegment implements SimEvent {
    /** The type of a segment. */
    public enum Kind {
        SYN,
        SYN_ACK,
        ACK,
        DATA,
        RST
    }

    /** The next event for a segment. */
    private enum Step {
        /** It reaches the end of its path. */
        ARRIVES,
        /** It leaves the queue of the receiver's downlink. */
        LEAVES_QUEUE,
        /** It reaches a local host without crossing a path. */
        LANDS,
        /** Its sender detects that it was lost. */
        IS_MISSED
    }

    private static final byte[] NOTHING = {};

    public final Kind kind;
    private final TcpNetwork wire;
    public final TcpNode host;
    /** The sending connection, or null for a reset in response to an unknown connection. */
    public final @Nullable TcpConnection owner;

    public final Endpoint local;
    public final Endpoint remote;
    /** The sequence number of the first byte, counted from 0. */
    public final long seq;

    public byte[] data;
    public int offset;
    public final int length;
    /** Whether a FIN follows the data. */
    public final boolean fin;

    /** The times of the first and the latest transmission. */
    public long firstSentNs = -1;

    public long sentNs;
    public int attempts;
    /** Whether the last loss was transient, and not caused by an unreachable destination. */
    public boolean lossWasTransient = true;
    /** Whether only a timeout can detect the loss, because no later data has revealed it. */
    public boolean timedOut;

    private Step step = Step.ARRIVES;
    private Endpoint from;
    private Endpoint to;
    private @Nullable TcpNode landing;

    private TcpSegment(
            Kind kind,
            TcpNetwork wire,
            TcpNode host,
            @Nullable TcpConnection owner,
            Endpoint local,
            Endpoint remote,
            long seq,
            byte[] data,
            int offset,
            int length,
            boolean fin) {
        this.kind = kind;
        this.wire = wire;
        this.host = host;
        this.owner = owner;

        this.local = local;
        this.remote = remote;
        this.seq = seq;
        this.data = data;
        this.offset = offset;
        this.length = length;
        this.fin = fin;
        from = local;
        to = remote;
    }

    /** Returns a segment without data. */
    public static TcpSegment control(Kind kind, TcpConnection owner) {
        TcpStack at = owner.host;
        return new TcpSegment(kind, at.wire, at.host, owner, owner.local, owner.remote, 0, NOTHING, 0, 0, false);
    }

    /** Returns the reset for a segment that belongs to no connection. */
    public static TcpSegment resetForUnknown(TcpStack at, Endpoint local, Endpoint remote) {
        return new TcpSegment(Kind.RST, at.wire, at.host, null, local, remote, 0, NOTHING, 0, 0, false);
    }

    public static TcpSegment data(TcpConnection owner, long seq, byte[] data, int offset, int length, boolean fin) {
        TcpStack at = owner.host;
        return new TcpSegment(
                Kind.DATA, at.wire, at.host, owner, owner.local, owner.remote, seq, data, offset, length, fin);
    }

    /** Returns a range of this flight, for a part that has a different outcome from the rest. */
    public TcpSegment part(int begin, int end) {
        if (begin == 0 && end == length) {
            return this;
        }
        TcpSegment part = new TcpSegment(
                kind,
                wire,
                host,
                owner,
                local,
                remote,
                seq + begin,
                data,
                offset + begin,
                end - begin,
                fin && end == length);
        part.firstSentNs = firstSentNs;
        part.sentNs = sentNs;
        part.attempts = attempts;
        part.from = from;
        part.to = to;
        return part;
    }

    /** Returns the sequence number after the last byte. The FIN counts as one. */
    public long end() {
        return seq + length + (fin ? 1 : 0);
    }

    public byte[] copy() {
        return Arrays.copyOfRange(data, offset, offset + length);
    }

    /** Replaces the payload. */
    public void data(byte[] changed) {
        data = changed;
        offset = 0;
    }

    /** Returns the source address as the receiver sees it. */
    public Endpoint from() {
        return from;
    }

    /** Returns the destination, which is first a public address and finally the receiver's local one. */
    public Endpoint to() {
        return to;
    }

    public TcpSegment arrives(Endpoint seen) {
        step = Step.ARRIVES;
        from = seen;
        to = remote;
        return this;
    }

    public TcpSegment leavesQueue() {
        step = Step.LEAVES_QUEUE;
        return this;
    }

    public TcpSegment lands(TcpNode at, Endpoint seen, Endpoint inner) {
        step = Step.LANDS;
        landing = at;
        from = seen;
        to = inner;
        return this;
    }

    public TcpSegment lossDetected() {
        step = Step.IS_MISSED;
        return this;
    }

    @Override
    public void fire() {
        switch (step) {
            case ARRIVES -> wire.arrives(this);
            case LEAVES_QUEUE -> wire.inwards(this);
            case LANDS -> {
                TcpNode at = landing;
                if (at != null) {
                    wire.deliver(this, at, from, to);
                }
            }
            case IS_MISSED -> {
                TcpConnection sender = owner;
                if (sender != null) {
                    sender.onLossDetected(this);
                }
            }
        }
    }
}
