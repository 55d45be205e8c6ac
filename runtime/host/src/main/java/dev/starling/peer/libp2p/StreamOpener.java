package dev.starling.peer.libp2p;

import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.libp2p.PendingStreamOpens.OpenRequest;
import dev.starling.resources.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Opens the streams that applications request on a connection. Runs on the application's thread. */
final class StreamOpener {
    private StreamOpener() {}

    /** Blocks until a stream is open. The request is repeated if its negotiation times out before the caller does. */
    static Stream open(HostedConnection requested, List<String> protocols, Duration timeout) {
        if (protocols.isEmpty()) {
            throw new PeerException(PeerException.Code.PROTOCOL, "name at least one protocol, such as /echo/1.0.0");
        }
        Libp2pHost host = requested.host();
        long startNs = requested.loop().nowNs();
        Duration remaining = timeout;
        while (true) {
            HostedConnection connection = host.forNewStreams(requested);
            try {
                HostedStream stream = await(submit(connection, protocols), protocols, remaining, timeout);
                host.observers().streamOpened(connection, stream.number());
                return host.inFlight().claim(stream);
            } catch (PeerException e) {
                remaining = timeout.minusNanos(requested.loop().nowNs() - startNs);
                boolean replaced = e.code() == PeerException.Code.CLOSED
                        && connection.isSuperseded()
                        && !host.forNewStreams(requested).equals(connection);
                if (!(replaced || e.code() == PeerException.Code.TIMEOUT) || !remaining.isPositive()) {
                    throw e;
                }
            }
        }
    }

    private static Pending<HostedStream> submit(HostedConnection connection, List<String> protocols) {
        Pending<HostedStream> pending = new Pending<>(connection.host().waitPoint());
        connection.loop().execute(() -> {
            PeerException closed = connection.closedException();
            if (closed != null) {
                pending.fail(closed);
                return;
            }
            Refusal refusal =
                    connection.streams.requestOpen(protocols, scope -> new OpenRequest.ForApplication(pending, scope));
            if (refusal != null) {
                pending.fail(new PeerException(PeerException.Code.BUSY, refusal.reason()));
            }
        });
        return pending;
    }

    /** Waits for one request. A stream that opens after the timeout is reset. */
    private static HostedStream await(
            Pending<HostedStream> pending, List<String> protocols, Duration remaining, Duration timeout) {
        try {
            Optional<HostedStream> stream = pending.await(remaining);
            if (stream.isPresent()) {
                return stream.get();
            }
            PeerException timedOut = StreamExceptions.notOpened(protocols, timeout);
            pending.fail(timedOut);
            // The stream may have opened at this very moment.
            return pending.await(Duration.ZERO).orElseThrow(() -> timedOut);
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.INTERRUPTED && !pending.fail(e)) {
                pending.onValue(HostedStream::reset);
            }
            throw e;
        }
    }
}
