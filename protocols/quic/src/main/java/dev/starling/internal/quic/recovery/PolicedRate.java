package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.internal.quic.wire.PacketHeader;

/**
 * Limits the pacing rate to what a token bucket on the path lets through. Such a policer passes bursts at the speed of the link, so BBR
 * overestimates it, and it can allow less than the minimum window per round trip. Like the long-term sampling of Linux's BBR, this class
 * averages the delivery rate over intervals, and acts after two lossy ones.
 */
final class PolicedRate {
    /** An interval ends with the round trip in which this much has been delivered or lost, so that its loss rate is meaningful. */
    private static final int INTERVAL_BYTES_MIN = 16 * PacketHeader.BASE_DATAGRAM_BYTES;

    /** This is far above the random loss of a usable link. Below it, the ceiling on the bytes in flight suffices. */
    private static final double POLICED_LOSS = 0.4;

    /** After an interval without loss, the limit grows as in slow start. */
    private static final double LOSSLESS_GAIN = 2;

    /** The minimum window in each second, so that a sender whose packets all vanish still learns about its path. */
    private static final double BYTES_PER_SECOND_MIN = 4 * PacketHeader.BASE_DATAGRAM_BYTES;

    private static final double NO_LIMIT = Double.POSITIVE_INFINITY;

    /** The limit in bytes per second. */
    double limit = NO_LIMIT;

    private long startNs = Env.NEVER;
    private long deliveredBytes;
    private long lostBytes;
    private double previousRate;
    private boolean previousLossy;

    /** @param unlimitedRate the pacing rate that would apply without the limit */
    void onRound(long delivered, long lost, boolean applicationLimited, double unlimitedRate, long nowNs) {
        if (startNs == Env.NEVER || applicationLimited) {
            previousLossy = false;
            // A sender that the limit does not keep busy no longer measures the policer.
            limit *= LOSSLESS_GAIN;
            startInterval(nowNs);
            return;
        }
        deliveredBytes += delivered;
        lostBytes += lost;
        if (deliveredBytes + lostBytes < INTERVAL_BYTES_MIN || nowNs == startNs) {
            return;
        }
        double rate = (double) deliveredBytes * SECOND / (nowNs - startNs);
        boolean lossy = lostBytes > POLICED_LOSS * (deliveredBytes + lostBytes);
        if (lossy && (previousLossy || limit != NO_LIMIT)) {
            limit = Math.max(BYTES_PER_SECOND_MIN, Math.max(rate, previousRate));
        } else {
            limit = limit > unlimitedRate ? NO_LIMIT : limit * (lostBytes == 0 ? LOSSLESS_GAIN : Bbr.PROBE_GAIN);
        }
        previousRate = rate;
        previousLossy = lossy;
        startInterval(nowNs);
    }

    /** Forgets the intervals, because something else has caused their losses. */
    void clear() {
        limit = NO_LIMIT;
        startNs = Env.NEVER;
    }

    private void startInterval(long nowNs) {
        startNs = nowNs;
        deliveredBytes = 0;
        lostBytes = 0;
    }
}
