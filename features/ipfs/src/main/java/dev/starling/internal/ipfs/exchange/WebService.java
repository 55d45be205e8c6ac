package dev.starling.internal.ipfs.exchange;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Cid;
import dev.starling.internal.host.http.HttpStatusException;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.peer.PeerException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A delegated router or a trustless gateway.
 *
 * @param base the URL without a final slash
 * @param local whether the user has named a server in a private network. All others may resolve and redirect only to public addresses
 */
record WebService(LinkDriver http, String base, boolean local, Duration timeout) {
    private static final int ROUTER_BYTES_MAX = 1 << 20;
    /** A router that is built on boxo searches for up to 30 s, and may be silent until then. */
    private static final Duration ROUTER_TIMEOUT_MIN = Duration.ofSeconds(30);

    private static final Pattern LOCAL_NAME =
            Pattern.compile("(?i)[^.]+|.*\\.(localhost|local|localdomain|lan|home|internal|home\\.arpa)");
    // The HTTP client reuses a connection only for the same filter object.
    @SuppressWarnings("UnnecessaryLambda")
    private static final Predicate<IpAddress> ANY = ip -> true;

    private static final Predicate<IpAddress> PUBLIC = WebService::isPublic;

    /** Returns a service that the user has configured. */
    static WebService configured(LinkDriver http, URI url, Duration timeout) {
        String host = String.valueOf(url.getHost()).replaceAll("[\\[\\]]", "");
        boolean local;
        try {
            local = !isPublic(IpAddress.parse(host));
        } catch (IllegalArgumentException name) {
            local = LOCAL_NAME.matcher(host).matches();
        }
        // Kubo redirects requests for "localhost" to a subdomain, which only browsers resolve reliably.
        String base = url.toString().replaceFirst("^http://localhost(?=[:/]|$)", "http://127.0.0.1");
        return new WebService(http, base.replaceFirst("/+$", ""), local, timeout);
    }

    private static boolean isPublic(IpAddress address) {
        IpAddress ip = address.unwrapIpv4();
        return !ip.isLoopback() && !ip.isPrivate() && !ip.isWildcard() && !ip.isMulticastOrReserved();
    }

    /** Returns the URL for messages, without its password. */
    String name() {
        return UrlText.redact(base);
    }

    /**
     * Asks a gateway for a block, and blocks until the response is complete. Returns null for the status 404.
     *
     * @throws PeerException for any other failure
     */
    byte @Nullable [] fetchBlock(Cid cid) {
        AtomicReference<byte[]> block = new AtomicReference<>();
        try {
            // Some gateways prefer the header to the parameter, and send a CAR file to a client that accepts any type.
            http.stream(
                    request("/ipfs/" + cid.toV1() + "?format=raw", Blocks.BYTES_MAX),
                    "application/vnd.ipld.raw",
                    timeout,
                    body -> block.set(body.readAllBytes()));
        } catch (PeerException e) {
            ignoreNotFound(e);
        }
        return block.get();
    }

    /**
     * Asks a router for providers, and blocks while it passes them on as they arrive.
     *
     * @param receiver returns false if it needs no further record
     * @throws PeerException if the request fails, possibly after some records
     */
    void findProviders(Cid cid, Predicate<ProviderRecord> receiver) {
        try {
            http.stream(
                    request("/routing/v1/providers/" + cid.toV1(), ROUTER_BYTES_MAX),
                    "application/x-ndjson, application/json",
                    timeout.compareTo(ROUTER_TIMEOUT_MIN) < 0 ? ROUTER_TIMEOUT_MIN : timeout,
                    body -> ProviderRecord.read(body, receiver));
        } catch (IllegalArgumentException e) {
            throw new PeerException(PeerException.Code.PROTOCOL, String.valueOf(e.getMessage()), e);
        } catch (PeerException e) {
            ignoreNotFound(e);
        }
    }

    private WebQuestion request(String path, int bytesMax) {
        try {
            return new WebQuestion(UrlText.toUri(base + path), local ? ANY : PUBLIC, bytesMax, Optional.empty());
        } catch (IllegalArgumentException e) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, String.valueOf(e.getMessage()), e);
        }
    }

    private static void ignoreNotFound(PeerException failure) {
        if (!(failure.getCause() instanceof HttpStatusException refusal && refusal.status() == 404)) {
            throw failure;
        }
    }
}
