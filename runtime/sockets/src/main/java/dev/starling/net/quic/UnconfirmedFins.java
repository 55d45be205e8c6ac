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
final class UnconfirmedFins {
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
    private static final int WAIT_FACTOR_WITH_LOSS = 4;

    private static final long ALWAYS_REPEAT = -1;

    /**
     * A FIN that awaits confirmation.
     *
     * @param lost the connection's count of lost packets when the FIN was sent; if it is unchanged at the deadline, the
     *     FIN has arrived
     */
    private record PendingFin(SendingPart stream, long untilNs, long lost) {}

    private final SendCapacity sendRoom;
    private final QuiescenceDetector settling;
    private final PriorityQueue<PendingFin> all = new PriorityQueue<>(Comparator.comparingLong(PendingFin::untilNs));

    UnconfirmedFins(SendCapacity sendRoom, QuiescenceDetector settling) {
        this.sendRoom = sendRoom;
        this.settling = settling;
    }

    /** Sends a stream's FIN. The caller ensures that packets are sent within the call. */
    void send(SendingPart stream, long nowNs) {
        boolean left = stream.sendFin();
        int times = stream.finWrites;
        if (!stream.hasChannel() || times >= TIMES_MAX) {
            stream.confirmFin();
            return;
        }
        long lost = sendRoom.lostPackets();
        boolean lossy = lost != stream.lostBefore;
        if (left && (!lossy || times >= TIMES_WITH_LOSS)) {
            long waitNs = settling.probeTimeoutNs() * (lossy ? WAIT_FACTOR_WITH_LOSS : 1);
            all.add(new PendingFin(stream, nowNs + waitNs, lost));
        } else {
            long gapNs = Math.max(GAP_NS_MIN, settling.rttNs() / GAPS_A_ROUND_TRIP);
            all.add(new PendingFin(stream, nowNs + times * gapNs, ALWAYS_REPEAT));
        }
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    long deadlineNs() {
        PendingFin first = all.peek();
        return first == null ? Env.NEVER : first.untilNs();
    }

    /** Removes and returns the streams whose FIN must be repeated. */
    List<SendingPart> pollDue(long nowNs) {
        List<SendingPart> again = new ArrayList<>();
        for (PendingFin next = all.peek(); next != null && next.untilNs() <= nowNs; next = all.peek()) {
            all.remove();
            if (next.lost() == sendRoom.lostPackets()) {
                next.stream().confirmFin();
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
