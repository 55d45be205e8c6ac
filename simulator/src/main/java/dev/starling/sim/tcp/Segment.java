package dev.starling.sim.tcp;

import dev.starling.core.Endpoint;
import dev.starling.sim.time.Happening;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What travels as one event: a control segment, or a flight of data segments. One object from the sender to the receiver
 * and, where it is lost, back to being sent again.
 */
public final class Segment implements Happening {
    /** What it says. */
    public enum Kind {
        SYN,
        SYN_ACK,
        ACK,
        DATA,
        RST
    }

    /** What happens to it next. */
    private enum Step {
        /** It has come to the far end of its path. */
        ARRIVES,
        /** It has left the queue of the far downlink. */
        LEAVES_QUEUE,
        /** It reaches a host without a path between. */
        LANDS,
        /** Its sender finds out that it was lost. */
        IS_MISSED
    }

    private static final byte[] NOTHING = {};

    public final Kind kind;
    private final TcpWire wire;
    public final TcpPlace host;
    /** Where it belongs; null for a reset by a host that knows no such connection. */
    public final @Nullable TcpConnection owner;

    public final Endpoint local;
    public final Endpoint remote;
    /** Number of the first byte, counted from 0. */
    public final long seq;

    public byte[] data;
    public int offset;
    public final int length;
    /** Whether the stream ends after these bytes. */
    public final boolean fin;

    /** When it left the host for the first and for the last time. */
    public long firstSentNs = -1;

    public long sentNs;
    public int attempts;
    /** Whether it was lost as any may be, the last time, and not for want of a way. */
    public boolean lostByChance = true;
    /** Whether what came behind it did not tell, so that only a timeout does. */
    public boolean timedOut;

    private Step step = Step.ARRIVES;
    private Endpoint from;
    private Endpoint to;
    private @Nullable TcpPlace landing;

    private Segment(
            Kind kind,
            TcpWire wire,
            TcpPlace host,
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

    /** One without data. */
    public static Segment control(Kind kind, TcpConnection owner) {
        TcpHost at = owner.host;
        return new Segment(kind, at.wire, at.host, owner, owner.local, owner.remote, 0, NOTHING, 0, 0, false);
    }

    /** The answer to what belongs to no connection. */
    public static Segment stray(TcpHost at, Endpoint local, Endpoint remote) {
        return new Segment(Kind.RST, at.wire, at.host, null, local, remote, 0, NOTHING, 0, 0, false);
    }

    public static Segment data(TcpConnection owner, long seq, byte[] data, int offset, int length, boolean fin) {
        TcpHost at = owner.host;
        return new Segment(
                Kind.DATA, at.wire, at.host, owner, owner.local, owner.remote, seq, data, offset, length, fin);
    }

    /** Some of its bytes, for a part of it that fares otherwise than the rest. */
    public Segment part(int begin, int end) {
        if (begin == 0 && end == length) {
            return this;
        }
        Segment part = new Segment(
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

    /** Number of the byte after the last; the end of the stream counts for one. */
    public long end() {
        return seq + length + (fin ? 1 : 0);
    }

    public byte[] copy() {
        return Arrays.copyOfRange(data, offset, offset + length);
    }

    /** Other bytes in place of its own. */
    public void data(byte[] changed) {
        data = changed;
        offset = 0;
    }

    /** Where it comes from, as the receiver sees it. */
    public Endpoint from() {
        return from;
    }

    /** Where it goes: an address of the internet first, the receiver's own in the end. */
    public Endpoint to() {
        return to;
    }

    public Segment arrives(Endpoint seen) {
        step = Step.ARRIVES;
        from = seen;
        to = remote;
        return this;
    }

    public Segment leavesQueue() {
        step = Step.LEAVES_QUEUE;
        return this;
    }

    public Segment lands(TcpPlace at, Endpoint seen, Endpoint inner) {
        step = Step.LANDS;
        landing = at;
        from = seen;
        to = inner;
        return this;
    }

    public Segment isMissed() {
        step = Step.IS_MISSED;
        return this;
    }

    @Override
    public void happen() {
        switch (step) {
            case ARRIVES -> wire.arrives(this);
            case LEAVES_QUEUE -> wire.inwards(this);
            case LANDS -> {
                TcpPlace at = landing;
                if (at != null) {
                    wire.deliver(this, at, from, to);
                }
            }
            case IS_MISSED -> {
                TcpConnection sender = owner;
                if (sender != null) {
                    sender.missed(this);
                }
            }
        }
    }
}
