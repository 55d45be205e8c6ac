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
 * How a connection ends in order: no new streams of applications; when nobody uses those that exist any more and all that was
 * written has left, the machine says goodbye. On the connection's loop, except where it says otherwise.
 */
final class Departure {
    /** What the host itself is saying then, such as who it is, has a moment to come to its end. */
    private static final long LAST_WORDS_NS = 500_000_000L;

    /** What only the host has said is given up after so long without a sign of life: four times a lost packet's repeating. */
    private static final long SILENCE_NS = 3_000_000_000L;
    /** And later where it may still be on its way, at 64 kB a second. */
    private static final long BYTE_NS = 1_000_000_000L / 64_000;

    /** A peer that reads sends a window update within one initial yamux window, so a longer queue does not delay its next sign of life. */
    private static final long QUEUED_BYTES_COUNTED_MAX = 256 << 10;

    private final HostedConnection connection;
    private final ConnectionStack machine;
    private final StreamUsers users;
    private LinkLoop.@Nullable Timer lastWords;
    private volatile boolean begun;
    private volatile long unarrivedBytes;
    private volatile long takenBytes;
    /** An application has ended a stream in order, and counts on its bytes. */
    private boolean promised;

    private long signs = -1;
    private volatile long awaitedUntilNs = Env.NEVER;
    private boolean said;

    Departure(HostedConnection connection, ConnectionStack machine, StreamUsers users) {
        this.connection = connection;
        this.machine = machine;
        this.users = users;
    }

    /** From any thread. */
    boolean begun() {
        return begun;
    }

    /** Whether something that was written may not have come, and is worth waiting for; false before it has begun. From any thread. */
    boolean isAwaited() {
        return unarrivedBytes > 0 && connection.loop().nowNs() < awaitedUntilNs;
    }

    /** The end of a stream is about to be said. */
    void finishes(long stream) {
        promised |= users.get(stream) instanceof HostedStream ended && counts(ended);
    }

    /** A ping is of no use to anybody later. */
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

    /** What was written and has left, all in all. From any thread. */
    long takenBytes() {
        return takenBytes;
    }

    void begin() {
        begun = true;
        look();
    }

    /** To be called after whatever happens. */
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

    /** The link is closed: nothing waits for this connection any more. */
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
