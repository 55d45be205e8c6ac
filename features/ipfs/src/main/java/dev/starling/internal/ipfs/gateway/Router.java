package dev.starling.internal.ipfs.gateway;

import dev.starling.core.Bytes;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.RequestTarget;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.ResolvedName;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the content that a request names, redirects to its canonical URL, and turns failures into statuses. Thread-safe. */
final class Router {
    private static final String METHODS = "GET, HEAD, OPTIONS";
    private static final Pattern CONTENT_PATH = Pattern.compile("/ip[fn]s/.+");
    private static final Pattern REPEATED_NAMESPACE = Pattern.compile("/ipfs(/ip[fn]s/.+)");
    private static final Pattern NATIVE_URI = Pattern.compile("(?is)(ip[fn]s)://(.+)");

    private final Ipfs ipfs;
    private final NameCache names;
    private final Consumer<String> problems;

    Router(Ipfs ipfs, Consumer<String> problems) {
        this.ipfs = ipfs;
        this.problems = problems;
        names = new NameCache(ipfs);
    }

    void route(HttpExchange exchange, Site site, Reply reply) throws IOException {
        try {
            if (exchange.method().equals("OPTIONS")) {
                reply.preflight(METHODS);
            } else if (!exchange.method().equals("GET") && !exchange.isHead()) {
                reply.header("Allow", METHODS).text(405, "This gateway is read-only.");
            } else {
                routeUrl(exchange, site, reply);
            }
        } catch (HttpException refused) {
            reply.fail(refused.status, refused.reason);
        }
    }

    private void routeUrl(HttpExchange exchange, Site site, Reply reply) throws IOException {
        Request.Url url = Request.Url.of(exchange.target());
        Map<String, String> query = RequestTarget.parse("?" + url.query()).query();
        if (!site.isIsolated() && !CONTENT_PATH.matcher(url.path()).matches()) {
            if (query.containsKey("uri")) {
                reply.redirect(301, pathOfUri(query.get("uri")));
            } else {
                reply.text(
                        url.path().equals("/") ? 200 : 404, "This is an IPFS gateway. Open /ipfs/CID or /ipns/NAME.");
            }
            return;
        }
        IpfsPath path = parse(site.root() + url.path());
        Request request = new Request(
                exchange, site, url, query, path, Negotiation.of(exchange.head().tokens("accept"), query));
        Optional<String> canonical = site.isIsolated() ? Optional.empty() : canonicalUrl(request);
        if (canonical.isPresent()) {
            reply.redirect(301, url.withQuery(canonical.get()));
        } else if (!site.isIsolated() && exchange.hasHeader("service-worker")) {
            throw new HttpException(403, "A service worker would control all roots of this origin.");
        } else {
            serve(request, reply);
        }
    }

    private static IpfsPath parse(String urlPath) throws HttpException {
        try {
            return IpfsPath.parseUrlPath(urlPath);
        } catch (IllegalArgumentException e) {
            throw new HttpException(400, "The path is not valid: " + e.getMessage());
        }
    }

    /** Serves {@code registerProtocolHandler}, with which a browser opens {@code ipfs://} links through a gateway. */
    private static String pathOfUri(String uri) throws HttpException {
        Matcher parts = NATIVE_URI.matcher(uri);
        if (!parts.matches()) {
            throw new HttpException(400, "The parameter uri must begin with ipfs:// or ipns://.");
        }
        String rest = new String(Bytes.utf8(parts.group(2)).toArray(), StandardCharsets.ISO_8859_1);
        return "/" + parts.group(1).toLowerCase(Locale.ROOT) + "/" + UrlEncoding.visible(rest);
    }

    /** Blocks and archives need no origin, and the programs that request them often cannot resolve subdomains of localhost. */
    private static Optional<String> canonicalUrl(Request request) {
        Matcher repeated = REPEATED_NAMESPACE.matcher(request.url().path());
        if (repeated.matches()) {
            return Optional.of(repeated.group(1));
        }
        // After a redirect to another origin, a browser sends "Origin: null", for which the request would be refused.
        if (!request.format().servesFiles() || request.exchange().hasHeader("origin")) {
            return Optional.empty();
        }
        return request.site().originOf(request.path()).map(origin -> {
            String below = UrlEncoding.segments(request.path().segmentBytes());
            return origin + "/" + below + (request.url().path().endsWith("/") && !below.isEmpty() ? "/" : "");
        });
    }

    private void serve(Request request, Reply reply) throws IOException {
        try (Fetch fetch = new Fetch(ipfs, request.isOnlyIfCached())) {
            request.exchange().onDisconnect(fetch::cancel);
            try {
                respond(request, fetch, reply);
            } catch (PeerException e) {
                if (fetch.isCancelled()) {
                    request.exchange().close();
                } else {
                    fail(request, e, reply);
                }
            }
        }
    }

    private void respond(Request request, Fetch fetch, Reply reply) throws IOException {
        boolean immutable = request.path().cid().isPresent();
        reply.header("Cache-Control", immutable ? "public, max-age=29030400, immutable" : "public, max-age=60")
                .header("X-Ipfs-Path", request.path().toUrlPath());
        DataResponse data = new DataResponse(request, fetch, reply);
        if (request.format() == ResponseFormat.IPNS_RECORD) {
            data.record(names);
            return;
        }
        ResolvedName resolved = names.resolve(request.path().root(), fetch);
        if (request.path().domain().isPresent()) {
            reply.header(
                    "Cache-Control",
                    "public, max-age=" + Math.ceilDiv(resolved.ttl().toMillis(), 1000));
        }
        IpfsPath root = resolved.path();
        IpfsPath path = root;
        for (Bytes name : request.path().segmentBytes()) {
            path = path.child(name);
        }
        switch (request.format()) {
            case RAW -> data.block(path);
            case CAR -> data.car(path);
            case TAR -> data.tar(path);
            case DAG_JSON, DAG_CBOR -> data.value(fetch.of(path).resolve(path));
            default -> new WebResponse(request, fetch, reply, data).send(root, path);
        }
    }

    private void fail(Request request, PeerException failure, Reply reply) throws IOException {
        int status = switch (failure.code()) {
            case NOT_FOUND -> request.isOnlyIfCached() ? 412 : 404;
            case TIMEOUT -> 504;
            case UNSUPPORTED -> 501;
            case BUSY, CLOSED, INTERRUPTED -> 503;
            default -> 502;
        };
        if (status >= 500 && status != 503) {
            problems.accept("cannot serve " + request.path() + ": " + failure.getMessage());
        }
        reply.fail(status, String.valueOf(failure.getMessage()));
    }
}
