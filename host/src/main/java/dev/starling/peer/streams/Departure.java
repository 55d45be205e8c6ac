package dev.starling.peer.streams;

import dev.starling.core.Env;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.Traffic;
import dev.starling.ping.PingResponder;
import dev.starling.swarm.ConnectionInput;
import dev.starling.swarm.ConnectionStack;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Closes one connection gracefully. Applications can open no new streams. When the existing streams are closed and all
 * written data has been sent, the connection's machine is closed. Runs on the connection's event loop unless a method
 * states otherwise.
 */
final class Departure {
    /** The grace period for the host's own streams, such as identify. */
    private static final long LAST_WORDS_NS = 500_000_000L;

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

    private final HostedConnection connection;
    private final ConnectionStack machine;
    private final StreamUsers users;
    private LinkLoop.@Nullable Timer lastWords;
    private volatile boolean begun;
    private volatile long unarrivedBytes;
    private volatile long takenBytes;
    /** Whether an application has closed a stream normally and expects its data to be delivered. */
    private boolean promised;

    private long signs = -1;
    private volatile long awaitedUntilNs = Env.NEVER;
    private boolean said;

    Departure(HostedConnection connection, ConnectionStack machine, StreamUsers users) {
        this.connection = connection;
        this.machine = machine;
        this.users = users;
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
        promised |= users.get(stream) instanceof HostedStream ended && counts(ended);
    }

    /** Returns whether a stream's data must be delivered. A late ping has no value. */
    private static boolean counts(HostedStream stream) {
        return !stream.protocol().equals(PingResponder.PROTOCOL);
    }

    private void lookForLife() {
        Traffic traffic = connection.traffic();
        if (promised || users.applications().stream().anyMatch(Departure::counts)) {
            awaitedUntilNs = Env.NEVER;
            signs = -1;
        } else if (traffic.signs() != signs) {
            signs = traffic.signs();
            long queued = Math.min(QUEUED_BYTES_COUNTED_MAX, users.waitingBytes() + machine.waitingBytes());
            long underWay = Math.max(traffic.unansweredBytes(), queued);
            awaitedUntilNs = connection.loop().nowNs() + SILENCE_NS + BYTE_NS * underWay;
        }
    }

    /** Returns the total number of written bytes that have been sent. May be called from any thread. */
    long takenBytes() {
        return takenBytes;
    }

    void begin() {
        begun = true;
        look();
    }

    /** Advances the close. Call this after every input to the connection. */
    void look() {
        if (!begun) {
            return;
        }
        long waiting = users.waitingBytes() + machine.waitingBytes();
        unarrivedBytes = users.waitingBytes() + machine.unarrivedBytes();
        takenBytes = machine.takenBytes();
        lookForLife();
        if (said || waiting > 0 || users.hasApplications() || users.carryLinks()) {
            return;
        }
        if (!users.hasLayers()) {
            said = true;
            connection.give(new ConnectionInput.Close());
        } else if (lastWords == null) {
            lastWords = connection.loop().timer(this::endLayers);
            lastWords.at(connection.loop().nowNs() + LAST_WORDS_NS);
        }
    }

    /** Cancels the timer after the link has closed. */
    void closed() {
        LinkLoop.Timer waiting = lastWords;
        if (waiting != null) {
            waiting.at(Env.NEVER);
        }
    }

    private void endLayers() {
        for (Map.Entry<Long, StreamUser> one : users.entries()) {
            if (one.getValue() instanceof LayerStream<?> layer) {
                layer.lost("closed", "the connection is being closed");
                connection.give(new ConnectionInput.Reset(one.getKey()));
                connection.forget(one.getKey());
            }
        }
        look();
    }
}
