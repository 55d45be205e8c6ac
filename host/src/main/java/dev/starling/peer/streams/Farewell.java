package dev.starling.peer.streams;

import dev.starling.peer.host.Uninterrupted;
import dev.starling.peer.host.WaitPoint;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The end of a host's connections in order: those who wait for something to read are told, handlers come to their end, streams
 * end behind what was written, and the connections behind their streams. As long as the other sides take what was written,
 * that is waited for.
 */
final class Farewell {
    /** How long handlers may take to notice. */
    private static final Duration HANDLERS = Duration.ofMillis(250);
    /** For connections on which nothing is under way. */
    private static final Duration IDLE = Duration.ofSeconds(2);
    /** Who has taken nothing for so many seconds is given up. A slow reader grants a whole portion of 128 KiB at a time. */
    private static final int STANDSTILL_SECONDS = 30;
    /** Somebody who takes a byte now and then does not hold us up for ever. */
    private static final int LONGEST_SECONDS = 600;

    private final SwarmRun swarm;
    private final StreamHandlers handlers;
    private final WaitPoint changed;

    /** @param changed signalled when there are fewer connections */
    Farewell(SwarmRun swarm, StreamHandlers handlers, WaitPoint changed) {
        this.swarm = swarm;
        this.handlers = handlers;
        this.changed = changed;
    }

    /** Returns when nothing is left, or nothing moves any more. */
    void say() {
        swarm.kept().forEach(HostedConnection::stopWaiting);
        Uninterrupted.get(() -> handlers.awaitNone(HANDLERS));
        swarm.kept().forEach(HostedConnection::end);
        boolean over = await(swarm::isEmpty, IDLE);
        long taken = swarm.takenBytes();
        int still = 0;
        for (int i = 0; i < LONGEST_SECONDS && !over && still < STANDSTILL_SECONDS && swarm.isAwaited(); i++) {
            over = await(swarm::isEmpty, Duration.ofSeconds(1));
            long now = swarm.takenBytes();
            still = now == taken ? still + 1 : 0;
            taken = now;
        }
    }

    private boolean await(BooleanSupplier done, Duration atMost) {
        return Uninterrupted.get(() -> changed.await(done, atMost));
    }
}
