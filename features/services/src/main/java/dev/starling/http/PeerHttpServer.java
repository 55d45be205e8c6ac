package dev.starling.http;

import dev.starling.encoding.PeerId;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Serves HTTP to other peers under the protocol id {@code /http/1.1}. A peer has at most one such server. It always serves
 * {@code /.well-known/libp2p/protocols}, and responds with 404 if no route matches.
 *
 * <p>This class is thread-safe, and only {@link #drain} blocks. Routes can be added at any time.
 */
public final class PeerHttpServer implements AutoCloseable {
    static final String PROTOCOL = "/http/1.1";

    private final Routes routes;
    private final Subscription subscription;

    private PeerHttpServer(Routes routes, Subscription subscription) {
        this.routes = routes;
        this.subscription = subscription;
    }

    /** Starts a server with {@link HttpLimits#DEFAULT}. See {@link #start(Peer, Predicate, HttpLimits)}. */
    public static PeerHttpServer start(Peer peer, Predicate<? super PeerId> allowed) {
        return start(peer, allowed, HttpLimits.DEFAULT);
    }

    /**
     * Starts a server, which runs until it or the peer is closed.
     *
     * @param allowed decides for each request whether the caller may use the server; others get status 403 before their
     *     request is read. It must be thread-safe. Pass {@code friends::contains} for a set of peers, or
     *     {@code caller -> true} for all peers
     * @throws PeerException with {@code UNSUPPORTED} if the peer already serves {@code /http/1.1}
     */
    public static PeerHttpServer start(Peer peer, Predicate<? super PeerId> allowed, HttpLimits limits) {
        Objects.requireNonNull(allowed, "allowed");
        Objects.requireNonNull(limits, "limits");
        ProtocolHost host = ProtocolHost.of(peer);
        Routes routes = new Routes();
        return new PeerHttpServer(routes, peer.handle(PROTOCOL, new Handler(host, allowed, limits, routes)));
    }

    private record Handler(ProtocolHost host, Predicate<? super PeerId> allowed, HttpLimits limits, Routes routes)
            implements StreamHandler {
        @Override
        public void serve(Stream stream) {
            ServerExchange exchange = new ServerExchange(host, stream, limits);
            PeerId caller = stream.connection().remote();
            if (allowed.test(caller)) {
                exchange.serve(routes);
            } else {
                exchange.refuse(403, caller + " is not allowed to use this server");
            }
        }

        @Override
        public void refuse(Stream stream) {
            new ServerExchange(host, stream, limits).refuse(503, "this server is shutting down; try again later");
        }
    }

    /**
     * Adds a handler for all methods at a path and below it. {@code /files} matches {@code /files} and {@code /files/a},
     * but not {@code /files2}. The longest matching route is used, and {@code /} matches everything.
     *
     * @param path a path without percent-escapes; a trailing slash makes no difference
     * @return this server
     * @throws IllegalArgumentException if the path does not begin with a slash, has repeated slashes or a dot segment,
     *     or already has a route
     */
    public PeerHttpServer route(String path, PeerHttpHandler handler) {
        routes.add(path, handler);
        return this;
    }

    /**
     * Adds a {@linkplain #route route} and lists it in the well-known resource, where clients look it up by protocol id.
     *
     * @param protocol a protocol id such as {@code /notes/1}
     * @return this server
     * @throws IllegalArgumentException if the protocol is already listed, or for the same paths as {@link #route}
     */
    public PeerHttpServer protocol(String protocol, String path, PeerHttpHandler handler) {
        routes.add(protocol, path, handler);
        return this;
    }

    /**
     * Serves the protocol {@code /http-ping/1}, which {@link PeerHttpClient#ping} uses.
     *
     * @return this server
     * @throws IllegalArgumentException if it is already served
     */
    public PeerHttpServer servePing() {
        return protocol(HttpPing.PROTOCOL, HttpPing.PROTOCOL + "/", HttpPing::serve);
    }

    /**
     * Answers new requests with status 503, blocks until those that have begun are complete or the timeout has elapsed, and
     * then closes this server. See {@link Subscription#drain}. Draining the peer or the world includes this server.
     *
     * @return the requests that were cut off
     */
    public DrainReport drain(Duration timeout) {
        return subscription.drain(timeout);
    }

    /**
     * Stops accepting requests. Those that have begun continue while the peer is open; {@link #drain} waits for them. This
     * method is idempotent.
     */
    @Override
    public void close() {
        subscription.close();
    }
}
