package dev.starling.internal.ipfs.gateway;

import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.HttpServer;
import dev.starling.internal.http.ServerLimits;
import dev.starling.internal.http.site.ListeningSocket;
import dev.starling.ipfs.Ipfs;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A read-only HTTP gateway. Each root has an origin of its own, {@code CID.ipfs.localhost}, to which paths on {@code localhost} redirect.
 * A request for an IP address cannot be redirected like that, so its response is sandboxed, which gives it an origin that nothing shares.
 */
public final class IpfsGateway implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 512;

    private static final CutOff REQUEST = new CutOff("gateway request", Optional.empty(), false);

    /**
     * The exceptions to the rule that only the local user's own requests are served.
     *
     * @param hostNames public DNS names of the gateway; like {@code localhost}, each has a subdomain for every root
     * @param origins the web sites whose scripts may read from the gateway, or {@code *} for all
     */
    public record Access(Set<String> hostNames, Set<String> origins) {
        /** No exceptions. */
        public static final Access LOCAL = new Access(Set.of(), Set.of());
    }

    private final HttpServer server;
    private final InetAddress address;

    private IpfsGateway(HttpServer server, InetAddress address) {
        this.server = server;
        this.address = address;
    }

    /**
     * Starts a gateway for the content that a peer can fetch. {@link Peer#drain} waits for its requests, and new ones then get status 503.
     *
     * @param port the TCP port, or 0 for a free one
     * @param problems receives a sentence for each request that fails because of the network or the content, and for overload
     */
    public static IpfsGateway open(Peer peer, String host, int port, Access access, Consumer<String> problems)
            throws IOException {
        return open(peer, ListeningSocket.open(host, port), access, CONNECTIONS_MAX, problems);
    }

    static IpfsGateway open(
            Peer peer, ServerSocket socket, Access access, int connectionsMax, Consumer<String> problems) {
        ServerLimits limits = ServerLimits.forNetwork(connectionsMax, connectionsMax);
        HttpServer server = new HttpServer(List.of(socket), limits.withKeepAlive());
        server.startOnPlatformThreads("ipfs gateway", new Handler(peer, access, connectionsMax, problems));
        return new IpfsGateway(server, socket.getInetAddress());
    }

    public int port() {
        return server.port();
    }

    /** Makes the first responses faster, by sending the gateway requests for a moment. Does not block. */
    public void warmUp() {
        InetAddress own = address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address;
        Thread.ofVirtual().name("ipfs gateway warm-up").start(() -> {
            try {
                WarmUp.run(new InetSocketAddress(own, port()));
            } catch (IOException closedOrBlocked) {
                // The gateway works without it.
            }
        });
    }

    /** Frees the port and closes all connections, which ends their retrievals. */
    @Override
    public void close() {
        server.close();
    }

    private static final class Handler implements HttpServer.Handler {
        private final InFlight inFlight;
        private final AccessPolicy policy;
        private final Router router;
        private final ProtocolHost host;
        private final Limit connections;
        private final Consumer<String> problems;

        Handler(Peer peer, Access access, int connectionsMax, Consumer<String> problems) {
            host = ProtocolHost.of(peer);
            inFlight = InternalHost.of(host).inFlight();
            policy = new AccessPolicy(access);
            router = new Router(Ipfs.on(peer), problems);
            this.problems = problems;
            connections = new Limit(
                    "gateway-connections",
                    "responded to a connection to the gateway with status 503",
                    connectionsMax + " connections",
                    "put a caching proxy before the gateway");
        }

        @Override
        public void handle(HttpExchange exchange) throws IOException {
            try (InFlight.Work work = inFlight.admit(REQUEST, exchange::close);
                    ByteBudget.Lease memory = Reply.BUDGET.lease()) {
                if (work == null) {
                    throw new HttpException(503, "this gateway is shutting down; try again later");
                }
                Site site = policy.admit(exchange);
                router.route(exchange, site, new Reply(exchange, site, memory, host));
            }
        }

        @Override
        public void overloaded() {
            InternalHost.of(host)
                    .problems()
                    .limits()
                    .reached(connections, 1, host.eventLoop().nowNs(), problems);
        }
    }
}
