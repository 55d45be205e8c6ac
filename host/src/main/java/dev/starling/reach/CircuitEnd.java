package dev.starling.reach;

import dev.starling.internal.core.util.FairRate;
import dev.starling.internal.host.serving.Throttle;
import dev.starling.internal.libp2p.relay.RelayMessage;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One of the two streams that a relay splices into a circuit. Each runs on the event loop of its own connection.
 * Back-pressure passes from one end to the other, so a slow reader costs the relay only a bounded amount of memory.
 */
abstract class CircuitEnd implements StreamUse.Result<RelayMessage> {
    /** A relay cannot see the requests in a circuit, so a drain waits only for circuits that have carried data within this time. */
    private static final long IDLE_NS = 2_000_000_000L;

    /** The maximum number of bytes in flight from one end to the other. */
    private static final int IN_FLIGHT_MAX = 256 << 10;

    final HostConnection connection;
    private volatile @Nullable OpenedStream stream;
    private volatile @Nullable CircuitEnd other;
    private long bytesMax;
    private long carried;
    private int inFlight;
    /** The unsent bytes of the relay's own messages, which precede the relayed data. */
    private int controlBytes;

    /** Whether reading is suspended because the other end is slow. */
    private boolean backPressured;

    private final Throttle throttle;
    private volatile boolean over;
    private volatile long lastDataNs;

    /** The limits of the data that one end receives, and the listener that counts it. */
    record Meter(FairRate ownRate, FairRate totalRate, IntConsumer forwarded) {}

    CircuitEnd(HostConnection connection, Meter meter) {
        this.connection = connection;
        throttle = new Throttle(
                connection.loop(),
                meter.ownRate(),
                meter.totalRate(),
                part -> {
                    lastDataNs = connection.loop().nowNs();
                    meter.forwarded().accept(part.remaining());
                    atOther(open -> open.write(part));
                },
                this::updateReading);
        lastDataNs = connection.loop().nowNs();
    }

    /** Returns whether neither this end nor the other has received data lately. May be called from any thread. */
    boolean isIdleWith(@Nullable CircuitEnd otherEnd) {
        long lastNs = otherEnd == null ? lastDataNs : Math.max(lastDataNs, otherEnd.lastDataNs);
        return connection.loop().nowNs() - lastNs >= IDLE_NS;
    }

    /**
     * Updates the reading state. It runs on this end's event loop and takes effect immediately, because buffered data
     * is delivered in one batch.
     */
    private void updateReading() {
        OpenedStream open = stream;
        if (open != null) {
            open.reading(!backPressured && !throttle.isPaused());
        }
    }

    /** Runs an action on this end's event loop if the stream is still open. */
    final void run(Consumer<OpenedStream> action) {
        connection.loop().execute(() -> {
            OpenedStream open = stream;
            if (open != null) {
                action.accept(open);
            }
        });
    }

    private void atOther(Consumer<OpenedStream> action) {
        CircuitEnd end = other;
        if (end != null) {
            end.run(action);
        }
    }

    /**
     * Starts forwarding this end's data to {@code end}. It must be called for both ends, from any thread.
     *
     * @param bytes the maximum number of bytes to forward, or 0 for no limit
     */
    final void forwardTo(CircuitEnd end, long bytes) {
        other = end;
        run(open -> {
            bytesMax = bytes;
            open.reading(true);
        });
    }

    /** Writes one of the relay's own messages. Runs on this end's event loop. */
    final void writeControl(OpenedStream open, ByteBuffer message) {
        controlBytes += message.remaining();
        open.write(message);
    }

    /** Returns whether the stream has ended. May be called from any thread. */
    final boolean hasEnded() {
        return over;
    }

    final void reset() {
        run(OpenedStream::reset);
    }

    /** Suspends reading until the circuit is connected, and handles the message. */
    @Override
    public final void ready(RelayMessage message) {
        OpenedStream open = stream;
        if (open != null) {
            open.reading(false);
            onMessage(open, message);
        }
    }

    /** Handles the relay message from this stream's remote peer. Runs on this end's event loop. */
    abstract void onMessage(OpenedStream open, RelayMessage message);

    /** Called once, on this end's event loop, when the stream has ended. */
    abstract void onEnded(String code);

    @Override
    public final void opened(OpenedStream open) {
        stream = open;
    }

    @Override
    public final int waitingBytesMax() {
        return 2 * IN_FLIGHT_MAX;
    }

    @Override
    public final void received(ByteBuffer data) {
        int bytes = data.remaining();
        carried += bytes;
        if (bytesMax > 0 && carried > bytesMax) {
            reset();
            atOther(OpenedStream::reset);
            return;
        }
        byte[] copy = new byte[bytes];
        data.get(copy);
        inFlight += bytes;
        if (inFlight > IN_FLIGHT_MAX && !backPressured) {
            backPressured = true;
            updateReading();
        }
        throttle.add(ByteBuffer.wrap(copy));
    }

    @Override
    public final void sent(int bytes) {
        int own = Math.min(controlBytes, bytes);
        controlBytes -= own;
        CircuitEnd end = other;
        if (end != null && bytes > own) {
            end.run(open -> end.arrived(bytes - own));
        }
    }

    /** Called when the other end has sent this many of the bytes received here. */
    private void arrived(int bytes) {
        inFlight -= bytes;
        if (backPressured && inFlight <= IN_FLIGHT_MAX / 2) {
            backPressured = false;
            updateReading();
        }
    }

    @Override
    public final void finished() {
        throttle.afterData(() -> atOther(OpenedStream::finish));
    }

    @Override
    public final void ended(String code, String reason) {
        stream = null;
        over = true;
        if (!code.equals(StreamUse.DONE)) {
            throttle.close();
            atOther(OpenedStream::reset);
        }
        onEnded(code);
    }
}
