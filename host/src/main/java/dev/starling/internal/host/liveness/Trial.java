package dev.starling.internal.host.liveness;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.host.libp2p.stream.BackgroundStream;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.host.transport.ConnectionProgress;
import dev.starling.internal.libp2p.liveness.LivenessOutput;
import dev.starling.internal.libp2p.liveness.Timing;
import dev.starling.internal.libp2p.resume.CarrierLayer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends padding on a connection, to learn whether it delivers a given rate. Runs on that connection's event loop. */
final class Trial implements BackgroundStream {
    static final long BYTES_MAX = 8 << 20;

    /** Several full packets, which a path with a size limit loses. */
    private static final long BYTES_MIN = 8 << 10;

    private static final int CHUNK_BYTES = 16 << 10;
    private static final int WAITING_BYTES = 4 * CHUNK_BYTES;

    private final LinkLoop loop;
    private final ConnectionProgress rival;
    private final LivenessOutput.Trial order;
    private final LengthPrefixed messages = new LengthPrefixed(1);
    private final LinkLoop.Timer timer;
    private final long requestedNs;
    private @Nullable Consumer<Boolean> result;
    private @Nullable OpenedStream stream;
    private long bytes;
    private long written;
    private long taken;
    private long rivalDeliveredBytes;
    private long rivalReceivedBytes;
    private long paddingBeganNs;
    private boolean delivered;

    /** @param rival the backlogged connection, which must not have recovered by the end of the trial */
    Trial(LinkLoop loop, ConnectionProgress rival, LivenessOutput.Trial order, Consumer<Boolean> result) {
        this.loop = loop;
        this.rival = rival;
        this.order = order;
        this.result = result;
        timer = loop.timer(this::onTimer);
        requestedNs = loop.nowNs();
    }

    void begin(HostConnection candidate) {
        timer.at(requestedNs + Timing.DIAL_NS);
        stream = candidate.open(List.of(StarlingPeers.PROBE_PROTOCOL), new StreamUse<>(new CarrierLayer(), this));
        stream.write(Pulse.framed(Pulse.TRIAL));
    }

    @Override
    public int waitingBytesMax() {
        return 2 * WAITING_BYTES;
    }

    @Override
    public void received(ByteBuffer data) {
        try {
            Bytes response = bytes == 0 ? messages.read(data) : null;
            if (response != null && Probes.valueOf(response) == Pulse.KNOWN) {
                beginPadding();
            } else if (response != null) {
                giveUp();
            }
        } catch (IllegalArgumentException malformed) {
            giveUp();
        }
        data.position(data.limit());
    }

    private void beginPadding() {
        long durationNs = Timing.trialNs(order.leastNs(), loop.nowNs() - requestedNs);
        bytes = Math.max((long) (order.margin() * order.bytesPerSecond() * durationNs / SECOND), BYTES_MIN);
        if (bytes > BYTES_MAX) {
            giveUp();
            return;
        }
        rivalDeliveredBytes = rival.deliveredBytes();
        rivalReceivedBytes = rival.receivedBytes();
        paddingBeganNs = loop.nowNs();
        timer.at(loop.nowNs() + durationNs);
        loop.execute(this::pad);
    }

    @Override
    public void sent(int count) {
        taken += count;
        if (written < bytes) {
            loop.execute(this::pad);
        }
    }

    private void pad() {
        OpenedStream open = Objects.requireNonNull(stream);
        while (result != null && written < bytes && written - taken < WAITING_BYTES) {
            int length = (int) Math.min(CHUNK_BYTES, bytes - written);
            written += length;
            open.write(ByteBuffer.allocate(length));
            if (written == bytes) {
                open.finish();
            }
        }
    }

    /** The peer finishes the stream when it has read all of it. The verdict waits until the rival has been sampled twice. */
    @Override
    public void finished() {
        if (bytes > 0 && written == bytes) {
            delivered = true;
            timer.at(Math.max(loop.nowNs(), paddingBeganNs + 2 * Timing.RETRANSMISSION_NS));
        } else {
            giveUp();
        }
    }

    /**
     * A rival that has run out of data was not limited by its path. A move affects both directions, so its faster one counts. Half of the
     * margin suffices here, because the padding was sized for the measured rate, and a steady rival exceeds that every other time.
     */
    private void onTimer() {
        if (!delivered) {
            giveUp();
            return;
        }
        long rivalBytes =
                Math.max(rival.deliveredBytes() - rivalDeliveredBytes, rival.receivedBytes() - rivalReceivedBytes);
        report(rival.drainedNs() < requestedNs && bytes >= (1 + order.margin()) / 2 * rivalBytes);
    }

    private void giveUp() {
        report(false);
        Objects.requireNonNull(stream).reset();
    }

    @Override
    public void ended(String code, String reason) {
        if (!delivered) {
            report(false);
        }
    }

    private void report(boolean won) {
        Consumer<Boolean> waiting = result;
        result = null;
        timer.at(Env.NEVER);
        if (waiting != null) {
            waiting.accept(won);
        }
    }
}
