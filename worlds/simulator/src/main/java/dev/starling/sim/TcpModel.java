package dev.starling.sim;

import dev.starling.config.ImmutableSettings;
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
 * host is retried until {@code retransmissionTimeMax} has elapsed.
 *
 * <p><b>Bandwidth.</b> A host does not overflow its own uplink: a stream queues its next flight when the previous one
 * has been sent, so the streams and datagrams of a site take turns. A full queue at the receiver's downlink drops
 * flights as it drops datagrams. Each segment has {@link #HEADER_BYTES} of overhead.
 *
 * <p><b>Not modelled</b> are the bandwidth and loss of acknowledgements (only a partition blocks them), tail loss
 * probes, Nagle's algorithm, slow start after idle, keep-alive and TIME_WAIT.
 */
public final class TcpModel extends ImmutableSettings<TcpModel> {
    /** The size of the IP and TCP headers without options, in bytes. */
    public static final int HEADER_BYTES = 40;

    /**
     * The defaults of a current Linux host: send and receive buffers of up to 4 and 6 MiB, a connect timeout of 127 s,
     * and about 15 minutes of retransmissions.
     */
    public static final TcpModel LINUX = new TcpModel();

    private int segmentBytes = 1460;
    private int windowBytesMax = 4 << 20;
    private int receiveBytes = 256 << 10;
    private int receiveBytesMax = 6 << 20;
    private Duration rtoBeyondRtt = Duration.ofMillis(200);
    private Duration retransmissionTimeMax = Duration.ofSeconds(924);
    private int synRetries = 6;
    private int flightBytes = 64 << 10;

    private TcpModel() {}

    /**
     * Throws an {@link IllegalArgumentException} if a window or a flight is smaller than a segment, the maximum receive
     * window is smaller than the initial one, a duration is negative, or {@code synRetries} is not between 0 and 16.
     */
    @Override
    protected void validate() {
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
        if (rtoBeyondRtt.isNegative() || retransmissionTimeMax.isNegative() || synRetries < 0 || synRetries > 16) {
            throw new IllegalArgumentException(
                    "durations must not be negative, and synRetries must be 0 to 16: rtoBeyondRtt " + rtoBeyondRtt
                            + ", retransmissionTimeMax " + retransmissionTimeMax + ", synRetries " + synRetries);
        }
    }

    /** Returns the payload of a segment, which a smaller {@link LinkModel#mtuBytes} reduces. */
    public int segmentBytes() {
        return segmentBytes;
    }

    /** Returns a copy with another value for {@link #segmentBytes()}. */
    public TcpModel segmentBytes(int value) {
        return with(copy -> copy.segmentBytes = value);
    }

    /** Returns the maximum congestion window, which corresponds to the send buffer. */
    public int windowBytesMax() {
        return windowBytesMax;
    }

    /** Returns a copy with another maximum congestion window, in bytes. */
    public TcpModel congestionWindowMax(int bytesMax) {
        return with(copy -> copy.windowBytesMax = bytesMax);
    }

    /** Returns the initial receive window. */
    public int receiveBytes() {
        return receiveBytes;
    }

    /** Returns the maximum receive window. */
    public int receiveBytesMax() {
        return receiveBytesMax;
    }

    /** Returns the amount by which the retransmission timeout exceeds the round-trip time. */
    public Duration rtoBeyondRtt() {
        return rtoBeyondRtt;
    }

    /** Returns a copy with another value for {@link #rtoBeyondRtt()}. */
    public TcpModel rtoBeyondRtt(Duration value) {
        return with(copy -> copy.rtoBeyondRtt = value);
    }

    /** Returns the time for which the same data is retried before the stream fails with {@code timeout}. */
    public Duration retransmissionTimeMax() {
        return retransmissionTimeMax;
    }

    /** Returns a copy with another time for which unacknowledged data is retried. */
    public TcpModel retransmissionTimeMax(Duration value) {
        return with(copy -> copy.retransmissionTimeMax = value);
    }

    /** Returns the number of SYN retransmissions. */
    public int synRetries() {
        return synRetries;
    }

    /** Returns a copy with another value for {@link #synRetries()}. */
    public TcpModel synRetries(int value) {
        return with(copy -> copy.synRetries = value);
    }

    /** Returns the maximum amount of data in one simulation event. */
    public int flightBytes() {
        return flightBytes;
    }

    /** Returns a copy with another value for {@link #flightBytes()}. */
    public TcpModel flightBytes(int value) {
        return with(copy -> copy.flightBytes = value);
    }

    /** Returns a copy with another initial and maximum receive window, in bytes. */
    public TcpModel receiveWindow(int bytes, int bytesMax) {
        return with(copy -> {
            copy.receiveBytes = bytes;
            copy.receiveBytesMax = bytesMax;
        });
    }
}
