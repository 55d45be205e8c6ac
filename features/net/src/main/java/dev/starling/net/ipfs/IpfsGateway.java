package dev.starling.net.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multibase;
import dev.starling.encoding.PeerId;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsPath;
import dev.starling.net.http.HttpException;
import dev.starling.net.http.HttpExchange;
import dev.starling.net.http.HttpServer;
import dev.starling.net.http.RequestGuard;
import dev.starling.net.http.RequestTarget;
import dev.starling.net.http.ServerLimits;
import dev.starling.net.web.ListeningSocket;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.flow.ByteBudget;
import dev.starling.peer.flow.HeapBudgets;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.serving.InFlight;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A read-only HTTP gateway. Each root has an origin of its own, {@code CID.ipfs.localhost}, to which paths on {@code localhost} redirect.
 * A request for an IP address cannot be redirected like that, so its response is sandboxed, which gives it an origin that nothing shares.
 */
public final class IpfsGateway implements AutoCloseable {
    private static final Pattern SUBDOMAIN =
            Pattern.compile("([a-z0-9]{1,63})\\.(ip[fn]s)\\.(localhost(?::[0-9]{1,5})?)");
    private static final int LABEL_CHARS_MAX = 63;

    private static final int CONNECTIONS_MAX = 64;

    private static final long NAME_LIFETIME_NS = 60_000_000_000L;
    private static final int NAMES_MAX = 256;

    private static final CutOff REQUEST = new CutOff("gateway request", Optional.empty(), false);

    private record ResolvedName(IpfsPath value, long atNs) {}

    private final Ipfs ipfs;
    private final InFlight inFlight;
    private final HttpServer server;
    private final RequestGuard guard;
    private final Consumer<String> problems;
    private final Map<PeerId, ResolvedName> names = new ConcurrentHashMap<>();

    private IpfsGateway(Peer peer, ServerSocket socket, Consumer<String> problems) {
        ipfs = Ipfs.on(peer);
        inFlight = InFlight.of(ProtocolHost.of(peer));
        this.problems = problems;
        server = new HttpServer(List.of(socket), ServerLimits.forNetwork(CONNECTIONS_MAX, CONNECTIONS_MAX));
        guard = RequestGuard.forLocalNetwork();
    }

    /**
     * Starts a gateway for the content that a peer can fetch. {@link Peer#drain} waits for its requests, and new ones then get status 503.
     *
     * @param port the TCP port, or 0 for a free one
     * @param problems receives a sentence for each request that fails because of the network or the content
     */
    public static IpfsGateway open(Peer peer, String host, int port, Consumer<String> problems) throws IOException {
        IpfsGateway gateway = new IpfsGateway(peer, ListeningSocket.open(host, port), problems);
        gateway.server.start("ipfs gateway", gateway::handle);
        return gateway;
    }

    public int port() {
        return server.port();
    }

    private void handle(HttpExchange exchange) throws IOException, HttpException {
        try (InFlight.Work work = inFlight.admit(REQUEST, exchange::close);
                ByteBudget.Lease memory =
                        HeapBudgets.PROCESS.get(HeapBudgets.Use.MESSAGES).lease()) {
            if (work == null) {
                throw new HttpException(503, "this gateway is shutting down; try again later");
            }
            handle(exchange, memory);
        }
    }

    private void handle(HttpExchange exchange, ByteBudget.Lease memory) throws IOException, HttpException {
        exchange.requireHost();
        String host = exchange.header("host").orElse("").toLowerCase(Locale.ROOT);
        Matcher subdomain = SUBDOMAIN.matcher(host);
        boolean isolated = subdomain.matches();
        checkAccess(exchange, host, isolated ? subdomain.group(3) : host);
        RequestTarget target = RequestTarget.parse(exchange.target());
        GatewayResponse response = new GatewayResponse(ipfs, exchange, target, isolated, memory);
        if (!exchange.method().equals("GET") && !exchange.method().equals("HEAD")) {
            response.header("Allow", "GET, HEAD").text(405, "This gateway is read-only.");
        } else if (!target.path().startsWith("/")
                || (!isolated && !target.path().matches("(?s)/ip[fn]s/.+"))) {
            response.text(
                    target.path().equals("/") ? 200 : 404, "This is an IPFS gateway. Open /ipfs/CID or /ipns/NAME.");
        } else {
            IpfsPath path;
            try {
                path = IpfsPath.parse(
                        isolated ? "/" + subdomain.group(2) + "/" + subdomain.group(1) + target.path() : target.path());
            } catch (IllegalArgumentException e) {
                response.text(400, "The path is not valid: " + e.getMessage());
                return;
            }
            Optional<String> origin =
                    host.matches("localhost(:[0-9]+)?") && response.format().isEmpty()
                            ? origin(path, host)
                            : Optional.empty();
            if (origin.isPresent()) {
                response.redirect(origin.get()
                        + GatewayResponse.encoded(path, target.path().endsWith("/")));
            } else {
                serve(path, response);
            }
        }
    }

    private void checkAccess(HttpExchange exchange, String host, String gatewayHost) throws HttpException {
        if (!guard.allowsHost(gatewayHost)) {
            throw new HttpException(403, "this gateway answers only to IP addresses and local names");
        }
        if (exchange.hasHeader("origin")
                && !guard.allowsOrigin(exchange.header("origin").orElse(""), host)) {
            throw new HttpException(403, "other sites may not use this gateway");
        }
    }

    /** Returns empty if the root does not fit into a DNS label. */
    private static Optional<String> origin(IpfsPath path, String host) {
        Cid root = path.cid()
                .map(Cid::toV1)
                .orElseGet(() -> path.ipnsName().orElseThrow().toCid());
        return Stream.of(path.cid().isPresent() ? Multibase.BASE32 : Multibase.BASE36, Multibase.BASE36)
                .map(root::text)
                .filter(label -> label.length() <= LABEL_CHARS_MAX)
                .findFirst()
                .map(label -> "http://" + label + (path.cid().isPresent() ? ".ipfs." : ".ipns.") + host);
    }

    private void serve(IpfsPath path, GatewayResponse response) throws IOException {
        try {
            response.content(path, resolve(path));
        } catch (PeerException e) {
            int status = switch (e.code()) {
                case NOT_FOUND -> 404;
                case TIMEOUT -> 504;
                case UNSUPPORTED -> 501;
                case BUSY, CLOSED, INTERRUPTED -> 503;
                default -> 502;
            };
            if (e.code() == PeerException.Code.BUSY || (status != 404 && status != 503)) {
                problems.accept("cannot serve " + path + ": " + e.getMessage());
            }
            response.fail(status, String.valueOf(e.getMessage()));
        }
    }

    /** A page makes many requests, and a lookup for each would be slow and could mix two versions. */
    private IpfsPath resolve(IpfsPath path) {
        PeerId name = path.ipnsName().orElse(null);
        if (name == null) {
            return path;
        }
        ResolvedName known = names.get(name);
        if (known == null || System.nanoTime() - known.atNs() > NAME_LIFETIME_NS) {
            known = new ResolvedName(ipfs.resolveName(IpfsPath.of(name)), System.nanoTime());
            if (names.size() >= NAMES_MAX) {
                names.clear();
            }
            names.put(name, known);
        }
        return known.value().resolve(String.join("/", path.segments()));
    }

    /** Frees the port and closes all connections. */
    @Override
    public void close() {
        server.close();
    }
}
