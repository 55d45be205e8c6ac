package dev.starling.sim;

import dev.starling.sim.tcp.TcpParameters;
import java.time.Duration;

/**
 * The TCP behaviour of simulated hosts on the paths of a {@link LinkModel}: Reno (RFC 5681) with selective
 * acknowledgements. Start from {@link #LINUX}. Instances are immutable and thread-safe.
 *
 * <p><b>Connecting</b> takes one round trip. An unanswered SYN is retransmitted after 1, 2, 4 … s, {@code synRetries}
 * times.
 *
 * <p><b>Windows.</b> The data in flight is limited by the congestion window and the receive window. The congestion
 * window starts at ten segments (RFC 6928) and doubles in each round trip (slow start). After the first loss it grows
 * by one segment per round trip, and it never exceeds {@code windowBytesMax}. The receive window starts at
 * {@code receiveBytes} and grows to twice what the application reads in a round trip (dynamic right-sizing, as in
 * Linux), up to {@code receiveBytesMax}. Unread data reduces it.
 *
 * <p><b>Flights.</b> Data is sent in flights of at most {@code flightBytes} and at most a quarter of the congestion
 * window. A flight waits until an eighth of the window is free, so a few percent of the window can stay unused.
 *
 * <p><b>Loss causes delay.</b> Each segment of a flight is lost independently, according to {@link LinkModel#loss}. The
 * acknowledgements of later data reveal the loss after one round trip, and the sender retransmits while the receiver
 * buffers the later data. If no data follows, or the retransmission is lost too, the sender waits for a timeout of one
 * round trip plus {@code rtoBeyondRtt}, which doubles each time. The congestion window shrinks to 7/10 at most once per
 * round trip (as in CUBIC), and to one segment after a timeout. Data that is blocked by a partition, a NAT or a dead
 * host is retried until {@code giveUp} has elapsed.
 *
 * <p><b>Bandwidth.</b> A host does not overflow its own uplink: a stream queues its next flight when the previous one
 * has been sent, so the streams and datagrams of a site take turns. A full queue at the receiver's downlink drops
 * flights as it drops datagrams. Each segment has {@link #HEADER_BYTES} of overhead.
 *
 * <p><b>Not modelled</b> are the bandwidth and loss of acknowledgements (only a partition blocks them), tail loss
 * probes, Nagle's algorithm, slow start after idle, keep-alive and TIME_WAIT.
 *
 * @param segmentBytes the payload of a segment, which a smaller {@link LinkModel#mtuBytes} reduces
 * @param windowBytesMax the maximum congestion window, which corresponds to the send buffer
 * @param receiveBytes the initial receive window
 * @param receiveBytesMax the maximum receive window
 * @param rtoBeyondRtt the amount by which the retransmission timeout exceeds the round-trip time
 * @param giveUp the time for which the same data is retried before the stream fails with {@code timeout}
 * @param synRetries the number of SYN retransmissions
 * @param flightBytes the maximum amount of data in one simulation event
 */
public record TcpModel(
        int segmentBytes,
        int windowBytesMax,
        int receiveBytes,
        int receiveBytesMax,
        Duration rtoBeyondRtt,
        Duration giveUp,
        int synRetries,
        int flightBytes) {
    /** The size of the IP and TCP headers without options, in bytes. */
    public static final int HEADER_BYTES = 40;

    /** The amount by which a TCP header is larger than a UDP header. */
    private static final int BEYOND_DATAGRAM = 12;

    /**
     * The defaults of a current Linux host: send and receive buffers of up to 4 and 6 MiB, a connect timeout of 127 s,
     * and about 15 minutes of retransmissions.
     */
    public static final TcpModel LINUX = new TcpModel(
            1460, 4 << 20, 256 << 10, 6 << 20, Duration.ofMillis(200), Duration.ofSeconds(924), 6, 64 << 10);

    /**
     * Creates a model.
     *
     * @throws IllegalArgumentException if a window or a flight is smaller than a segment, the maximum receive window is
     *     smaller than the initial one, a duration is negative, or {@code synRetries} is not between 0 and 16
     */
    public TcpModel {
        if (segmentBytes < 1
                || windowBytesMax < segmentBytes
                || receiveBytes < segmentBytes
                || receiveBytesMax < receiveBytes
                || flightBytes < segmentBytes) {
            throw new IllegalArgumentException("windows and flights must hold at least one segment,"
                    + " and receiveBytesMax must not be less than receiveBytes, but they are segmentBytes "
                    + segmentBytes + ", windowBytesMax " + windowBytesMax + ", flightBytes " + flightBytes
                    + ", receiveBytes " + receiveBytes + ", receiveBytesMax " + receiveBytesMax);
        }
        if (rtoBeyondRtt.isNegative() || giveUp.isNegative() || synRetries < 0 || synRetries > 16) {
            throw new IllegalArgumentException(
                    "durations must not be negative, and synRetries must be 0 to 16: rtoBeyondRtt " + rtoBeyondRtt
                            + ", giveUp " + giveUp + ", synRetries " + synRetries);
        }
    }

    /** Returns a copy with another maximum congestion window, in bytes. */
    public TcpModel congestionWindowMax(int bytesMax) {
        return new TcpModel(
                segmentBytes, bytesMax, receiveBytes, receiveBytesMax, rtoBeyondRtt, giveUp, synRetries, flightBytes);
    }

    /** Returns a copy with another initial and maximum receive window, in bytes. */
    public TcpModel receiveWindow(int bytes, int bytesMax) {
        return new TcpModel(
                segmentBytes, windowBytesMax, bytes, bytesMax, rtoBeyondRtt, giveUp, synRetries, flightBytes);
    }

    /** Returns a copy with another time for which unacknowledged data is retried. */
    public TcpModel retransmissionTimeMax(Duration value) {
        return new TcpModel(
                segmentBytes,
                windowBytesMax,
                receiveBytes,
                receiveBytesMax,
                rtoBeyondRtt,
                value,
                synRetries,
                flightBytes);
    }

    /** Returns the parameters that a single connection needs. */
    TcpParameters parameters() {
        return new TcpParameters(windowBytesMax, receiveBytes, receiveBytesMax, rtoBeyondRtt, giveUp, synRetries);
    }

    /** Returns the payload of a segment on a path with the given model. */
    int segmentBytes(LinkModel link) {
        return Math.max(1, Math.min(segmentBytes, link.mtuBytes() - BEYOND_DATAGRAM));
    }
}
