package dev.starling.internal.host.libp2p;

import dev.starling.internal.host.Uninterrupted;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.libp2p.stream.StreamOwner;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Shuts down all connections of a host gracefully. It wakes blocked readers, lets handlers finish, closes each stream
 * after its written data, and then closes the connections. It waits as long as the remote peers continue to accept
 * data, but not beyond the deadline of a drain.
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
    /** The time that a protocol gets for its cleanup. */
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(2);
    /** The time that a drain gets even after its deadline, so that the last responses and resets can leave. */
    private static final Duration DRAIN_GRACE = Duration.ofSeconds(1);

    private final EstablishedConnections connections;
    private final StreamHandlerRunner handlers;
    private final WaitPoint changed;
    private final InFlight inFlight;
    private final LongSupplier clockNs;
    private final long beganNs;
    private int secondsLeft = LONGEST_SECONDS;

    /** @param changed signalled when a connection has closed */
    GracefulShutdown(
            EstablishedConnections connections,
            StreamHandlerRunner handlers,
            WaitPoint changed,
            InFlight inFlight,
            LongSupplier clockNs) {
        this.connections = connections;
        this.handlers = handlers;
        this.changed = changed;
        this.inFlight = inFlight;
        this.clockNs = clockNs;
        beganNs = clockNs.getAsLong();
    }

    /** Performs the shutdown. Returns when all connections have closed or make no more progress. */
    void run(ProtocolRegistry protocols) {
        List<Pending<Boolean>> cleanups = protocols.leave();
        Optional<StreamOwner> owner = protocols.joined(StreamOwner.class);
        connections.all().forEach(HostedConnection::interruptReaders);
        owner.ifPresent(StreamOwner::interruptReaders);
        Uninterrupted.get(() -> handlers.awaitNone(HANDLER_GRACE));
        owner.ifPresent(this::drain);
        connections.all().forEach(HostedConnection::end);
        awaitDelivery(connections::isEmpty, this::endLateAndCheckAwaited, connections::takenBytes);
        reportUnconfirmed();
        cleanups.forEach(cleanup -> Uninterrupted.get(() -> cleanup.await(limited(CLEANUP_TIMEOUT))));
    }

    /**
     * Ends the connections whose handshake has finished during the shutdown, and returns whether any data is worth waiting for.
     * The traffic of a relayed one would otherwise count as progress of the relay's connection until the overall limit.
     */
    private boolean endLateAndCheckAwaited() {
        for (HostedConnection connection : connections.all()) {
            if (!connection.gracefulClose().begun()) {
                connection.end();
            }
        }
        return connections.isAwaited();
    }

    /** Data that has left this host is not counted as undelivered, but a drain must not call its loss a success. */
    private void reportUnconfirmed() {
        for (HostedConnection connection : connections.all()) {
            if (connection.gracefulClose().isAwaited()) {
                inFlight.report(new CutOff("unconfirmed delivery", Optional.of(connection.remote()), true));
            }
        }
    }

    /** Shortens a wait to the time that a drain has left. */
    private Duration limited(Duration wait) {
        long graceNs = Math.max(0, DRAIN_GRACE.toNanos() - (clockNs.getAsLong() - beganNs));
        return inFlight.remaining()
                .map(left -> Duration.ofNanos(Math.min(wait.toNanos(), Math.max(graceNs, left.toNanos()))))
                .orElse(wait);
    }

    /** Streams that outlive connections end first, because they need a connection to tell the other side. */
    private void drain(StreamOwner owner) {
        owner.endStreams(changed::signal);
        awaitDelivery(owner::isEmpty, owner::isDelivering, owner::undeliveredBytes);
        owner.abandonStreams();
    }

    /** Waits until {@code done}, for as long as there is data worth waiting for and {@code progress} keeps changing. */
    private void awaitDelivery(BooleanSupplier done, BooleanSupplier awaited, LongSupplier progress) {
        boolean finished = await(done, IDLE_GRACE);
        long before = progress.getAsLong();
        int stalledSeconds = 0;
        while (secondsLeft > 0 && !finished && stalledSeconds < STALL_SECONDS && awaited.getAsBoolean()) {
            secondsLeft--;
            finished = await(done, Duration.ofSeconds(1));
            long now = progress.getAsLong();
            stalledSeconds = now == before ? stalledSeconds + 1 : 0;
            before = now;
        }
    }

    private boolean await(BooleanSupplier done, Duration atMost) {
        return Uninterrupted.get(() -> changed.await(done, limited(atMost)));
    }
}
