package dev.starling.http;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.services.Deadline;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

/**
 * Sends HTTP requests to other peers. It does not follow redirects, retry, store cookies or decompress bodies. Instances
 * are immutable and thread-safe, and need not be closed.
 */
public final class PeerHttpClient {
    private final Peer peer;
    private final ProtocolHost host;
    private final HttpLimits limits;

    private PeerHttpClient(Peer peer, HttpLimits limits) {
        this.peer = peer;
        this.host = ProtocolHost.of(peer);
        this.limits = Objects.requireNonNull(limits, "limits");
    }

    /** Returns a client for the local peer with {@link HttpLimits#DEFAULT}, without blocking. */
    public static PeerHttpClient on(Peer peer) {
        return on(peer, HttpLimits.DEFAULT);
    }

    /** Returns a client for the local peer that applies these limits to responses, without blocking. */
    public static PeerHttpClient on(Peer peer, HttpLimits limits) {
        return new PeerHttpClient(peer, limits);
    }

    /**
     * Sends a request and blocks until the head of the response has arrived, which may be before the request's body has
     * been sent completely. Any status is a normal result. The caller must close the response.
     *
     * @throws PeerException with {@code TIMEOUT}; {@code PROTOCOL} if the peer does not serve HTTP or its response is
     *     malformed; {@code UNSUPPORTED} for a transfer coding other than chunked; {@code TOO_LARGE} if the head or the
     *     declared body exceeds the limits; {@code RESET} if the server aborts or the request's body fails; or another
     *     code of {@link Peer#open(Multiaddr, String...)} or {@link Stream}
     */
    public PeerHttpResponse send(PeerHttpRequest request) {
        return send(request, limits);
    }

    /**
     * Starts {@link #send} without blocking. Cancelling the result stops the connection attempt or resets the stream. Reading
     * the response's body still blocks.
     */
    public Pending<PeerHttpResponse> sendAsync(PeerHttpRequest request) {
        Objects.requireNonNull(request, "request");
        return peer.supplyAsync(() -> send(request), PeerHttpResponse::close);
    }

    private PeerHttpResponse send(PeerHttpRequest request, HttpLimits applied) {
        Deadline deadline = new Deadline(host, request.timeout);
        Deadline opening = new Deadline(host, Deadline.shorter(request.timeout, applied.idleTimeout()));
        // js-libp2p buffers what arrives during the negotiation, which would join the head and the body (see
        // ClientExchange).
        Stream stream = opening.open(
                peer,
                request.server,
                PeerHttpServer.PROTOCOL,
                (connection, left) -> request.body == null || isStarlingServer(InternalConnection.of(connection))
                        ? connection.open(left, PeerHttpServer.PROTOCOL)
                        : Deadline.openConfirmed(connection, left, PeerHttpServer.PROTOCOL));
        return new ClientExchange(host, stream, request, applied, deadline).run();
    }

    /** Over QUIC, an older server's refusal is lost if the request arrives with the proposal, so HTTP must have been announced. */
    private static boolean isStarlingServer(HostConnection connection) {
        return StarlingPeers.isStarling(connection) && connection.supportsProtocol(PeerHttpServer.PROTOCOL);
    }

    /**
     * Fetches {@code /.well-known/libp2p/protocols}, blocking for up to the idle timeout. The result is not cached.
     *
     * @param server an address, or {@code /p2p/ID}
     * @return an unmodifiable map from protocol ids to the paths at which they are served
     * @throws PeerException with {@code NOT_FOUND} if the status is not 200, {@code PROTOCOL} if the resource is malformed,
     *     {@code TOO_LARGE} if it exceeds 64 KiB, or the codes of {@link #send}
     */
    public Map<String, String> protocols(Multiaddr server) {
        PeerHttpRequest request =
                PeerHttpRequest.to(server, WellKnownProtocols.PATH).header("Accept", "application/json");
        return WellKnownProtocols.decode(fetch(request, WellKnownProtocols.BYTES_MAX, PeerException.Code.NOT_FOUND));
    }

    /**
     * Looks up {@code /http-ping/1} with {@link #protocols} and sends a ping. Each of the two steps blocks for up to the
     * idle timeout.
     *
     * @return the duration of the second step
     * @throws PeerException with {@code NOT_FOUND} if the server does not list the protocol, {@code PROTOCOL} if it does
     *     not echo the request, or the codes of {@link #protocols}
     */
    public Duration ping(Multiaddr server) {
        String path = protocols(server).get(HttpPing.PROTOCOL);
        if (path == null) {
            throw new PeerException(PeerException.Code.NOT_FOUND, server + " does not serve " + HttpPing.PROTOCOL);
        }
        byte[] payload = randomPayload();
        PeerHttpRequest request = PeerHttpRequest.to(server, path)
                .method("POST")
                .header("Content-Type", HttpPing.CONTENT_TYPE)
                .body(payload);
        long startNs = host.eventLoop().nowNs();
        if (!Arrays.equals(fetch(request, WellKnownProtocols.BYTES_MAX, PeerException.Code.PROTOCOL), payload)) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    server
                            + " responded to an HTTP ping with other bytes than were sent, which violates the ping protocol");
        }
        return Duration.ofNanos(host.eventLoop().nowNs() - startNs);
    }

    /** The world's randomness may be used only on the event loop. */
    private byte[] randomPayload() {
        Pending<byte[]> result = host.pending();
        host.eventLoop().execute(() -> {
            byte[] payload = new byte[HttpPing.BYTES];
            host.eventLoop().random().nextBytes(payload);
            result.complete(payload);
        });
        return result.await(limits.idleTimeout())
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.CLOSED,
                        "the local peer is closed, so it can no longer be used; open a new one"));
    }

    private byte[] fetch(PeerHttpRequest request, int bytesMax, PeerException.Code forOtherStatus) {
        try (PeerHttpResponse response = send(request.timeout(limits.idleTimeout()), limits.bodyBytesMax(bytesMax))) {
            if (response.status() != 200) {
                throw new PeerException(forOtherStatus, request + " returned the status " + response.status());
            }
            return response.bytes();
        }
    }
}
