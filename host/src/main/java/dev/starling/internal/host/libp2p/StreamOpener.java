package dev.starling.internal.host.libp2p;

import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.libp2p.PendingStreamOpens.OpenRequest;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.libp2p.resources.Refusal;
import dev.starling.internal.libp2p.resources.StreamScope;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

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
                return host.inFlight().claim(stream);
            } catch (PeerException e) {
                remaining = timeout.minusNanos(requested.loop().nowNs() - startNs);
                boolean replaced = e.code() == PeerException.Code.CLOSED
                        && !connection.successor().equals(connection)
                        && !host.forNewStreams(requested).equals(connection);
                if (!(replaced || e.code() == PeerException.Code.TIMEOUT) || !remaining.isPositive()) {
                    throw e;
                }
            }
        }
    }

    /** Implements {@link dev.starling.internal.host.spi.InternalConnection#sendRequest}. */
    static Stream sendRequest(HostedConnection connection, String protocol, byte[] request) {
        connection.beforeWrite(request.length);
        HostedStream stream = new HostedStream(connection, protocol, true);
        stream.writeRequest(request);
        InFlight inFlight = connection.host().inFlight();
        inFlight.opened(stream);
        submitRequest(stream, request.length, Thread.currentThread());
        return inFlight.claim(stream);
    }

    /** Opens the stream of a request. If its connection is replaced first, nothing has been sent, so the request moves. */
    private static void submitRequest(HostedStream stream, int bytes, Thread opener) {
        HostedConnection connection = stream.connection();
        Consumer<PeerException> failed = cause -> {
            HostedConnection next = connection.successor();
            try {
                if (cause.code() == PeerException.Code.CLOSED && !next.equals(connection) && stream.moveTo(next)) {
                    next.beforeWrite(bytes);
                    submitRequest(stream, bytes, opener);
                } else {
                    stream.failToOpen(cause);
                }
            } catch (PeerException overLimit) {
                stream.failToOpen(overLimit);
            }
        };
        submit(
                connection,
                List.of(stream.protocol()),
                scope -> new OpenRequest.ForRequest(stream, opener, scope, failed),
                failed);
    }

    private static Pending<HostedStream> submit(HostedConnection connection, List<String> protocols) {
        Pending<HostedStream> pending = new DefaultPending<>(connection.host().waitPoint());
        Thread opener = Thread.currentThread();
        submit(connection, protocols, scope -> new OpenRequest.ForApplication(pending, opener, scope), pending::fail);
        return pending;
    }

    private static void submit(
            HostedConnection connection,
            List<String> protocols,
            Function<StreamScope, OpenRequest> request,
            Consumer<PeerException> failed) {
        connection.loop().execute(() -> {
            PeerException closed = connection.closedException();
            if (closed != null) {
                failed.accept(closed);
                return;
            }
            Refusal refusal = connection.streams.requestOpen(protocols, request);
            if (refusal != null) {
                failed.accept(new PeerException(PeerException.Code.BUSY, refusal.reason()));
            }
        });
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
