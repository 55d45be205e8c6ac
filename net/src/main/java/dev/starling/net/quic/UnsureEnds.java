package dev.starling.net.quic;

import dev.starling.core.Env;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Repeats bare FINs that may have been lost. quiche drops a FIN if earlier data of the stream is due for retransmission
 * when the FIN is sent or declared lost: it retransmits the data without the FIN. A FIN is therefore repeated until a
 * probe timeout passes without loss.
 */
final class UnsureEnds {
    /**
     * The limit on repetitions. Delivery never becomes certain if flow control hides the capacity or the path stays
     * lossy.
     */
    private static final int TIMES_MAX = 24;

    /**
     * The number of transmissions within the first RTT on a lossy path. Later, quiche may have released the stream,
     * which it does once the data is acknowledged and the remote FIN has been read.
     */
    private static final int TIMES_WITH_LOSS = 3;

    private static final int GAPS_A_ROUND_TRIP = 4;
    private static final long GAP_NS_MIN = 1_000_000L;

    /** The factor for the wait on a lossy path, where acknowledgements and probes are lost too. */
    private static final int PATIENCE_WITH_LOSS = 4;

    private static final long SAY_ANYWAY = -1;

    /**
     * A FIN that awaits confirmation.
     *
     * @param lost the connection's count of lost packets when the FIN was sent; if it is unchanged at the deadline, the
     *     FIN has arrived
     */
    private record Unsure(QuicStream stream, long untilNs, long lost) {}

    private final SendRoom sendRoom;
    private final Settling settling;
    private final PriorityQueue<Unsure> all = new PriorityQueue<>(Comparator.comparingLong(Unsure::untilNs));

    UnsureEnds(SendRoom sendRoom, Settling settling) {
        this.sendRoom = sendRoom;
        this.settling = settling;
    }

    /** Sends a stream's FIN. The caller ensures that packets are sent within the call. */
    void say(QuicStream stream, long nowNs) {
        boolean left = stream.sayEnd();
        int times = stream.timesEndSaid();
        if (!stream.hasChannel() || times >= TIMES_MAX) {
            stream.endIsSure();
            return;
        }
        long lost = sendRoom.lostPackets();
        boolean lossy = lost != stream.lostBefore();
        if (left && (!lossy || times >= TIMES_WITH_LOSS)) {
            long patienceNs = settling.firstPatienceNs() * (lossy ? PATIENCE_WITH_LOSS : 1);
            all.add(new Unsure(stream, nowNs + patienceNs, lost));
        } else {
            long gapNs = Math.max(GAP_NS_MIN, settling.rttNs() / GAPS_A_ROUND_TRIP);
            all.add(new Unsure(stream, nowNs + times * gapNs, SAY_ANYWAY));
        }
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    long deadlineNs() {
        Unsure first = all.peek();
        return first == null ? Env.NEVER : first.untilNs();
    }

    /** Removes and returns the streams whose FIN must be repeated. */
    List<QuicStream> again(long nowNs) {
        List<QuicStream> again = new ArrayList<>();
        for (Unsure next = all.peek(); next != null && next.untilNs() <= nowNs; next = all.peek()) {
            all.remove();
            if (next.lost() == sendRoom.lostPackets()) {
                next.stream().endIsSure();
            } else {
                again.add(next.stream());
            }
        }
        return again;
    }

    void clear() {
        all.clear();
    }
}
