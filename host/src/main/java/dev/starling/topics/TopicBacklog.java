package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * The messages of one topic that no neighbour is known to have received. GossipSub has no acknowledgements, so a ping that follows
 * the messages on their connection confirms them. Unlike a {@link DeliveryConfirmation}, that leaves the stream open for the other
 * topics. This class is thread-safe.
 */
final class TopicBacklog implements Linger.Backlog {
    /** A written message needs no confirmation after this time, because the transport has delivered it or lost its path. */
    private static final long IN_TRANSIT_NS = 10 * Nanos.SECOND;

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(30);

    private final ProtocolHost host;
    private final Predicate<Bytes> isCached;
    /** The messages that wait in the router's cache for the topic's first neighbour. */
    private final Deque<Bytes> unsent = new ArrayDeque<>(0);
    /** The messages between the application and a connection. */
    private int queued;
    /** The messages that the router has dropped without a recipient. */
    private long dropped;

    // The following fields count messages since the topic was joined.
    private long written;
    private long pinged;
    private long confirmed;

    private List<HostConnection> lastConnections = List.of();
    private long lastWriteNs;
    private int runningPings;

    /** @param isCached tests on the host's event loop whether the router still has a message */
    TopicBacklog(ProtocolHost host, Predicate<Bytes> isCached) {
        this.host = host;
        this.isCached = isCached;
    }

    synchronized void onPublish() {
        queued++;
    }

    /** Follows a message that the router has queued on these streams. Runs on the host's event loop. */
    synchronized void onRouted(Sent intended, List<OutboundStream> streams, Pending<Sent> result, boolean alone) {
        if (!streams.isEmpty()) {
            var unused = result.toCompletionStage()
                    .whenComplete((sent, cancelled) -> onWritten(1, streams, cancelled == null ? sent : intended));
            return;
        }
        queued--;
        if (alone) {
            expire();
            unsent.add(intended.id());
        }
    }

    /** Follows the unsent messages, which the router passes to a new neighbour. Runs on the host's event loop. */
    synchronized void onNeighbour(OutboundStream stream) {
        expire();
        int count = unsent.size();
        if (count > 0) {
            Sent last = new Sent(unsent.getLast(), List.of(stream.connection.remote()));
            unsent.clear();
            queued += count;
            Pending<Sent> result = host.pending();
            result.onValue(sent -> onWritten(count, List.of(stream), sent));
            PublishTracker.track(last, List.of(stream), result);
        }
    }

    /** Releases the connections that have closed, which can confirm nothing and would otherwise stay in memory until the next message. */
    synchronized void onNeighbourLost() {
        lastConnections =
                lastConnections.stream().filter(HostConnection::isOpen).toList();
    }

    private synchronized void expire() {
        while (!unsent.isEmpty() && !isCached.test(unsent.getFirst())) {
            unsent.removeFirst();
            dropped++;
        }
    }

    private synchronized void onWritten(int count, List<OutboundStream> streams, Sent sent) {
        queued -= count;
        if (sent.to().isEmpty()) {
            dropped += count;
            return;
        }
        confirmed = written - inTransit();
        written += count;
        lastWriteNs = host.eventLoop().nowNs();
        lastConnections = streams.stream()
                .map(stream -> stream.connection)
                .filter(connection -> sent.to().contains(connection.remote()))
                .toList();
    }

    /** A close cannot affect messages whose connections had ended before it began. */
    private long inTransit() {
        boolean recent = host.eventLoop().nowNs() - lastWriteNs < IN_TRANSIT_NS
                && lastConnections.stream().anyMatch(HostConnection::isOpen);
        return recent || pinged > confirmed ? written - confirmed : 0;
    }

    @Override
    public synchronized long size() {
        return queued + unsent.size() + dropped + inTransit();
    }

    @Override
    public synchronized boolean flush() {
        if (!unsent.isEmpty()) {
            host.eventLoop().execute(this::expire);
        }
        // A burst is confirmed in parts, because a close stops waiting for a backlog that does not shrink.
        if ((queued == 0 || confirmed >= pinged) && pinged < written && inTransit() > 0) {
            long upTo = written;
            pinged = upTo;
            runningPings += lastConnections.size();
            lastConnections.forEach(connection -> host.spawn("confirmation", () -> ping(connection, upTo)));
        }
        return queued > 0 || !unsent.isEmpty() || (runningPings > 0 && inTransit() > 0);
    }

    private void ping(HostConnection connection, long upTo) {
        Pending<Boolean> passed = host.pending();
        try {
            // On QUIC, the ping would overtake the messages that are still in their stream's send buffer.
            InternalConnection.of(connection).afterEarlierWrites(passed);
            if (!passed.await(PING_TIMEOUT).orElse(false)) {
                onPingEnded(0);
                return;
            }
            connection.ping(PING_TIMEOUT);
            onPingEnded(upTo);
        } catch (PeerException unanswered) {
            onPingEnded(0);
        } finally {
            passed.complete(false);
        }
    }

    private synchronized void onPingEnded(long confirmedUpTo) {
        runningPings--;
        confirmed = Math.max(confirmed, confirmedUpTo);
    }
}
