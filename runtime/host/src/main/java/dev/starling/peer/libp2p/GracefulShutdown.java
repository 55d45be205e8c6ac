package dev.starling.peer.libp2p;

import dev.starling.peer.host.Uninterrupted;
import dev.starling.peer.host.WaitPoint;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Shuts down all connections of a host gracefully. It wakes blocked readers, lets handlers finish, closes each stream
 * after its written data, and then closes the connections. It waits as long as the remote peers continue to accept
 * data.
 */
final class GracefulShutdown {
    /** The time that handlers get to notice the shutdown. */
    private static final Duration HANDLER_GRACE = Duration.ofMillis(250);
    /** The time allowed for connections that have no data in flight. */
    private static final Duration IDLE_GRACE = Duration.ofSeconds(2);
    /** The shutdown ends after this many seconds without progress. A slow reader grants window in steps of 128 KiB. */
    private static final int STALL_SECONDS = 30;
    /** The overall limit, so that a peer that reads a byte occasionally cannot delay the shutdown forever. */
    private static final int LONGEST_SECONDS = 600;

    private final SwarmDriver swarm;
    private final StreamHandlerRunner handlers;
    private final WaitPoint changed;

    /** @param changed signalled when a connection has closed */
    GracefulShutdown(SwarmDriver swarm, StreamHandlerRunner handlers, WaitPoint changed) {
        this.swarm = swarm;
        this.handlers = handlers;
        this.changed = changed;
    }

    /** Performs the shutdown. Returns when all connections have closed or make no more progress. */
    void run() {
        swarm.established().forEach(HostedConnection::interruptReaders);
        Uninterrupted.get(() -> handlers.awaitNone(HANDLER_GRACE));
        swarm.established().forEach(HostedConnection::end);
        boolean finished = await(swarm::isEmpty, IDLE_GRACE);
        long taken = swarm.takenBytes();
        int stalledSeconds = 0;
        for (int i = 0; i < LONGEST_SECONDS && !finished && stalledSeconds < STALL_SECONDS && swarm.isAwaited(); i++) {
            finished = await(swarm::isEmpty, Duration.ofSeconds(1));
            long now = swarm.takenBytes();
            stalledSeconds = now == taken ? stalledSeconds + 1 : 0;
            taken = now;
        }
    }

    private boolean await(BooleanSupplier done, Duration atMost) {
        return Uninterrupted.get(() -> changed.await(done, atMost));
    }
}
