package dev.starling.internal.host.libp2p;

import dev.starling.core.Env;
import dev.starling.internal.host.protocol.Traffic;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.MultiplexedStreams;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.LinkLoop;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Closes one connection gracefully. Applications can open no new streams. When the existing streams are closed and all
 * written data has been sent, the connection's machine is closed. Runs on the connection's event loop unless a method
 * states otherwise.
 */
final class GracefulClose {
    /** The grace period for the host's own streams, such as identify. */
    private static final long PROTOCOL_GRACE_NS = 500_000_000L;

    /**
     * The time without inbound data after which data from the host's own protocols is abandoned. It allows four
     * retransmissions of a lost packet.
     */
    private static final long SILENCE_NS = 3_000_000_000L;
    /** The extra time for each byte that may still be in flight, assuming 64 kB/s. */
    private static final long BYTE_NS = 1_000_000_000L / 64_000;

    /**
     * A peer that reads sends a window update within one initial yamux window, so a longer queue does not delay its
     * next response.
     */
    private static final long QUEUED_BYTES_COUNTED_MAX = 256 << 10;

    /** A check visits every stream, so a connection with more than this many is checked periodically instead of after each input. */
    private static final int MANY_STREAMS = 64;

    private static final long CHECK_INTERVAL_NS = 50_000_000L;

    private final HostedConnection connection;
    private final MultiplexedStreams machine;
    private final StreamTable listeners;
    private LinkLoop.@Nullable Timer graceTimer;
    private volatile boolean begun;
    private volatile long unarrivedBytes;
    private volatile long takenBytes;
    /** Whether an application has closed a stream normally and expects its data to be delivered. */
    private boolean deliveryExpected;

    private long lastReceiveCount = -1;
    private volatile long awaitedUntilNs = Env.NEVER;
    private boolean closeSent;
    private boolean checkScheduled;

    GracefulClose(HostedConnection connection, MultiplexedStreams machine, StreamTable listeners) {
        this.connection = connection;
        this.machine = machine;
        this.listeners = listeners;
    }

    /** Returns whether the close has started. May be called from any thread. */
    boolean begun() {
        return begun;
    }

    /**
     * Returns whether written data may be undelivered and is still worth waiting for. This is false before the close
     * has started. May be called from any thread.
     */
    boolean isAwaited() {
        return unarrivedBytes > 0 && connection.loop().nowNs() < awaitedUntilNs;
    }

    /** Called before the FIN of a stream is sent. */
    void finishes(long stream) {
        StreamListener ended = listeners.get(stream);
        deliveryExpected |= ended != null && ended.needsDelivery();
    }

    private void updateDeadline() {
        Traffic traffic = connection.activityMonitor();
        if (deliveryExpected || listeners.applications().stream().anyMatch(StreamListener::needsDelivery)) {
            awaitedUntilNs = Env.NEVER;
            lastReceiveCount = -1;
        } else if (traffic.receiveCount() != lastReceiveCount) {
            lastReceiveCount = traffic.receiveCount();
            long queued = Math.min(QUEUED_BYTES_COUNTED_MAX, listeners.waitingBytes() + machine.waitingBytes());
            long inFlight = Math.max(traffic.unansweredBytes(), queued);
            awaitedUntilNs = connection.loop().nowNs() + SILENCE_NS + BYTE_NS * inFlight;
        }
    }

    /** Returns the total number of written bytes that have been sent. May be called from any thread. */
    long takenBytes() {
        return takenBytes;
    }

    /** Implements {@link dev.starling.internal.host.spi.InternalConnection#afterEarlierWrites}, for the confirmations that precede a close. */
    void afterEarlierWrites(Pending<Boolean> passed) {
        pollDelivery(machine.takenBytes() + machine.waitingBytes(), passed);
    }

    private void pollDelivery(long targetBytes, Pending<Boolean> passed) {
        // Yamux has no acknowledgements, but nothing can overtake the bytes that it has sent.
        long unarrived =
                connection.muxer().equals(ConnectionSetup.YAMUX) ? machine.waitingBytes() : machine.unarrivedBytes();
        if (connection.hasEnded()) {
            passed.complete(false);
        } else if (unarrived == 0 || machine.takenBytes() + machine.waitingBytes() - unarrived >= targetBytes) {
            passed.complete(true);
        } else if (!passed.isDone()) {
            LinkLoop loop = connection.loop();
            loop.timer(() -> pollDelivery(targetBytes, passed)).at(loop.nowNs() + CHECK_INTERVAL_NS);
        }
    }

    void begin() {
        begun = true;
        check();
    }

    /** Advances the close. Call this after every input to the connection. */
    void advance() {
        if (!begun) {
            return;
        }
        if (listeners.count() <= MANY_STREAMS) {
            check();
        } else if (!checkScheduled) {
            checkScheduled = true;
            connection.loop().timer(this::checkOnTimer).at(connection.loop().nowNs() + CHECK_INTERVAL_NS);
        }
    }

    private void checkOnTimer() {
        checkScheduled = false;
        if (!connection.hasEnded()) {
            check();
        }
    }

    private void check() {
        long waiting = listeners.waitingBytes() + machine.waitingBytes();
        unarrivedBytes = listeners.waitingBytes() + machine.unarrivedBytes();
        takenBytes = machine.takenBytes();
        updateDeadline();
        if (closeSent || waiting > 0 || listeners.delayClose()) {
            return;
        }
        if (!listeners.hasProtocolStreams()) {
            closeSent = true;
            resetProtocolStreams();
            connection.feed(new ConnectionInput.Close());
        } else if (graceTimer == null) {
            graceTimer = connection.loop().timer(this::resetProtocolStreams);
            graceTimer.at(connection.loop().nowNs() + PROTOCOL_GRACE_NS);
        }
    }

    /** Cancels the timer after the link has closed. */
    void closed() {
        LinkLoop.Timer waiting = graceTimer;
        if (waiting != null) {
            waiting.at(Env.NEVER);
        }
    }

    private void resetProtocolStreams() {
        for (Map.Entry<Long, StreamListener> one : listeners.entries()) {
            if (!one.getValue().isApplication()) {
                one.getValue().connectionLost("closed", "the connection is being closed");
                connection.feed(new ConnectionInput.Reset(one.getKey()));
                connection.forget(one.getKey());
            }
        }
        advance();
    }
}
