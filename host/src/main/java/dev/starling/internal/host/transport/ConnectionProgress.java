package dev.starling.internal.host.transport;

import dev.starling.core.Env;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.liveness.BacklogMeter;
import dev.starling.internal.libp2p.liveness.Timing;
import dev.starling.internal.libp2p.swarm.MultiplexedStreams;
import dev.starling.peer.protocol.LinkLoop;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one connection's stream data in both directions. It samples the sending side only while data is outstanding. The
 * getters and setters may be called from any thread, and the other methods run on the connection's event loop.
 */
public final class ConnectionProgress {
    /** Less than a full packet cannot meet a size limit or fill a queue. */
    private static final int PACKET_BYTES = 1000;

    /** Yamux reports progress by window updates, of which a measurement needs two. */
    private static final long YAMUX_RESOLUTION_BYTES = 256 << 10;

    private final LinkLoop loop;
    private final long createdNs;
    private final MultiplexedStreams stack;
    private final boolean acknowledges;
    private final IntSupplier unsentInLink;
    private final BacklogMeter meter = new BacklogMeter();
    private LinkLoop.@Nullable Timer timer;
    private boolean sampling;
    private long unsampledBytes;
    private volatile @Nullable LongConsumer listener;
    private volatile long deliveredBytes;
    private volatile long drainedNs = Long.MIN_VALUE;
    private volatile long receivedBytes;
    private volatile boolean alwaysRead;
    private volatile Runnable failed = () -> {};
    private volatile @Nullable String whyPreferred;

    /**
     * @param acknowledges whether the multiplexer knows which bytes have arrived, as QUIC does
     * @param unsentInLink the bytes that wait for the network, and not for the peer's readers
     */
    public ConnectionProgress(LinkLoop loop, MultiplexedStreams stack, boolean acknowledges, IntSupplier unsentInLink) {
        this.loop = loop;
        createdNs = loop.nowNs();
        this.stack = stack;
        this.acknowledges = acknowledges;
        this.unsentInLink = unsentInLink;
    }

    /**
     * Sets the listeners, which run on the connection's event loop.
     *
     * @param backlog receives the rates of a backlog, in bytes per second
     * @param failure runs if the connection ends in a way that the peer may not know of
     */
    public void watch(LongConsumer backlog, Runnable failure) {
        listener = backlog;
        failed = failure;
    }

    /** Sets whether the peer reads without delay, so that data which waits for credit shows a slow path and not a slow reader. */
    public void setAlwaysRead(boolean value) {
        alwaysRead = value;
    }

    /** Returns the total that the peer had acknowledged at the last sample. */
    public long deliveredBytes() {
        return deliveredBytes;
    }

    /** Returns the time of the last sample at which no data was outstanding. */
    public long drainedNs() {
        return drainedNs;
    }

    /** Returns when the connection began. The numbers of connections do not show their order. */
    public long createdNs() {
        return createdNs;
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    /** Returns why this connection has taken over from another, or null if it has not. */
    public @Nullable String whyPreferred() {
        return whyPreferred;
    }

    public void setWhyPreferred(@Nullable String value) {
        whyPreferred = value;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes the count.
    public void onReceived(int bytes) {
        receivedBytes += bytes;
    }

    public void onWritten(int bytes) {
        unsampledBytes += bytes;
        if (!sampling && unsampledBytes >= PACKET_BYTES && listener != null) {
            sampling = true;
            sampleLater();
        }
    }

    /** Stops sampling, because the connection has ended with this code. */
    public void onEnded(String code) {
        if (CloseCode.RESET.isAtAnyLayer(code) || CloseCode.TIMEOUT.isAtAnyLayer(code) || CloseCode.WAY_LOST.is(code)) {
            failed.run();
        }
        listener = null;
        if (timer != null) {
            timer.at(Env.NEVER);
        }
    }

    private void sampleLater() {
        if (timer == null) {
            timer = loop.timer(this::sample);
        }
        timer.at(loop.nowNs() + Timing.RETRANSMISSION_NS);
    }

    private void sample() {
        long waiting = stack.waitingBytes();
        long inFlight = acknowledges ? stack.unarrivedBytes() - waiting : unsentInLink.getAsInt();
        long delivered = stack.takenBytes() - inFlight;
        boolean backlogged = acknowledges
                ? inFlight > 0 && (unsentInLink.getAsInt() > 0 || delivered == deliveredBytes)
                : inFlight > 0 || (alwaysRead && waiting > 0);
        deliveredBytes = delivered;
        if (inFlight == 0 && waiting == 0) {
            drainedNs = loop.nowNs();
        }
        unsampledBytes = 0;
        LongConsumer present = listener;
        sampling = present != null && (backlogged || inFlight > 0);
        if (present != null) {
            meter.sample(loop.nowNs(), backlogged, delivered, acknowledges ? 0 : YAMUX_RESOLUTION_BYTES)
                    .ifPresent(present);
        }
        if (sampling) {
            sampleLater();
        }
    }
}
