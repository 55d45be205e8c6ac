package dev.starling.ipfs.exchange;

import dev.starling.core.IpAddress;
import dev.starling.peer.PeerException;
import dev.starling.peer.http.HttpStatusException;
import dev.starling.peer.http.TimedFetcher;
import dev.starling.peer.http.UrlText;
import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.WebQuestion;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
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
     * Performs a GET request, and blocks until the response is complete. Returns null for the status 404.
     *
     * @throws PeerException for any other failure
     */
    byte @Nullable [] get(String path, int bytesMax) {
        try {
            return TimedFetcher.of(http)
                    .fetch(
                            new WebQuestion(
                                    UrlText.toUri(base + path), local ? ANY : PUBLIC, bytesMax, Optional.empty()),
                            timeout);
        } catch (IllegalArgumentException e) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, String.valueOf(e.getMessage()), e);
        } catch (PeerException e) {
            if (e.getCause() instanceof HttpStatusException refusal && refusal.status() == 404) {
                return null;
            }
            throw e;
        }
    }
}
