package dev.starling.filesharing.gnutella.live;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import dev.starling.filesharing.gnutella.GnutellaMessage.Bye;
import dev.starling.filesharing.gnutella.GnutellaMessage.Other;
import dev.starling.filesharing.gnutella.GnutellaMessage.Ping;
import dev.starling.filesharing.gnutella.GnutellaMessage.Pong;
import dev.starling.filesharing.gnutella.GnutellaMessage.Push;
import dev.starling.filesharing.gnutella.GnutellaMessage.Query;
import dev.starling.filesharing.gnutella.GnutellaMessage.QueryHit;
import dev.starling.filesharing.gnutella.GnutellaMessage.RoutePatch;
import dev.starling.filesharing.gnutella.GnutellaMessage.RouteReset;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Checks and translates the addresses in the messages of one connection, so that a peer on the internet cannot direct dials into a private
 * network.
 *
 * <p>A neighbour's private address is no reason to trust it, because it relays messages from the whole internet. It must also declare
 * with {@link #FILTER_HEADER} that it applies this same filter before it relays. A private address therefore passes only if every link
 * on its path was private.
 */
final class LinkAddresses {
    static final String FILTER_HEADER = "X-Private-Address-Filter";
    static final String FILTER_VERSION = "0.1";

    /** The lowest private port that is dialed, to protect other services. */
    private static final int PORT_MIN = 1024;

    private static final Subnet LINK_LOCAL = new Subnet(IpAddress.parse("169.254.0.0"), 16);

    private static final Subnet CARRIER_GRADE_NAT = new Subnet(IpAddress.parse("100.64.0.0"), 10);

    private final IpAddress remote;
    private final Endpoint own;
    private final boolean unrestricted;
    private final boolean trusted;
    private volatile Optional<Endpoint> listener;

    /**
     * Creates the filter from a handshake.
     *
     * @param remote the address from which the neighbour's packets come
     * @param dialed the address that was dialed, or empty for an inbound connection
     * @param local the local listener's address on this connection's interface
     * @param headers the neighbour's handshake headers
     */
    LinkAddresses(
            IpAddress remote,
            Optional<Endpoint> dialed,
            Endpoint local,
            Servent.Settings settings,
            Function<String, Optional<String>> headers) {
        this.remote = remote;
        unrestricted = settings.nearby();
        // The customers of one provider share this range, so only a peer that this servent has chosen counts as a
        // neighbour in a LAN.
        boolean isOtherCustomer = dialed.isEmpty() && CARRIER_GRADE_NAT.contains(remote);
        trusted = isLocal(remote)
                && !isOtherCustomer
                && headers.apply(FILTER_HEADER).equals(Optional.of(FILTER_VERSION));
        own = headers.apply("Remote-IP")
                .filter(ip -> settings.isEverywhere())
                .flatMap(ip -> parse(ip.strip() + ":" + local.port()))
                .orElse(local);
        listener = dialed;
        headers.apply("Listen-IP").flatMap(LinkAddresses::parse).ifPresent(this::learnListener);
    }

    /** Returns the address at which the neighbour accepts connections, if it is known. */
    Optional<Endpoint> listener() {
        return listener;
    }

    private void learnListener(Endpoint claimed) {
        if (listener.isEmpty()) {
            listener = admit(claimed, 0);
        }
    }

    /** Returns the addresses of an {@code X-Try-Ultrapeers} header that may be dialed. */
    List<Endpoint> admit(List<Endpoint> suggested) {
        return suggested.stream().flatMap(address -> admit(address, 1).stream()).toList();
    }

    /**
     * Filters a received message. A Pong or Push with a forbidden address is dropped. Such a QueryHit gets the wildcard address, because
     * its files remain available through a Push.
     */
    Optional<GnutellaMessage> inbound(GnutellaMessage message) {
        if (message instanceof Pong pong && pong.hops() == 0) {
            learnListener(pong.address());
        }
        return switch (message) {
            case Pong pong -> admit(pong.address(), pong.hops()).map(address -> withAddress(pong, address));
            case Push push -> admit(push.address(), push.hops()).map(address -> withAddress(push, address));
            case QueryHit hit ->
                Optional.of(withAddress(
                        hit,
                        admit(hit.address(), hit.hops())
                                .orElse(new Endpoint(
                                        IpAddress.ANY, hit.address().port()))));
            case Ping _, Query _, Bye _, RouteReset _, RoutePatch _, Other _ -> Optional.of(message);
        };
    }

    /** Gives a message that originates here the address under which this neighbour sees the servent: that of the LAN, or that of the NAT. */
    GnutellaMessage outbound(GnutellaMessage message) {
        return message.hops() == 0 ? withAddress(message, own) : message;
    }

    private Optional<Endpoint> admit(Endpoint address, int hops) {
        IpAddress ip = address.ip();
        if (!ip.v4() || ip.isWildcard() || ip.isMulticastOrReserved() || address.port() == 0 || address.equals(own)) {
            return Optional.empty();
        }
        if (unrestricted || !isLocal(ip) || listener.equals(Optional.of(address))) {
            return Optional.of(address);
        }
        if (address.port() < PORT_MIN) {
            return Optional.empty();
        }
        Optional<Endpoint> atNeighbour =
                Optional.of(new Endpoint(remote, address.port())).filter(at -> remote.v4());
        if (trusted && (!LINK_LOCAL.contains(ip) || LINK_LOCAL.contains(remote))) {
            // A loopback address refers to the neighbour's machine.
            return ip.isLoopback() && !remote.isLoopback() ? atNeighbour : Optional.of(address);
        }
        // A message without hops describes the neighbour, whose real address is known.
        return hops == 0 && remote.v4() ? listener.or(() -> atNeighbour) : Optional.empty();
    }

    private static boolean isLocal(IpAddress ip) {
        return ip.isPrivate() || ip.isLoopback();
    }

    private static GnutellaMessage withAddress(GnutellaMessage message, Endpoint address) {
        return switch (message) {
            case Pong m -> new Pong(m.guid(), m.ttl(), m.hops(), address, m.files(), m.kilobytes(), m.extensions());
            case Push m -> new Push(m.guid(), m.ttl(), m.hops(), m.servent(), m.index(), address, m.extensions());
            case QueryHit m ->
                new QueryHit(m.guid(), m.ttl(), m.hops(), address, m.speedKbps(), m.results(), m.vendor(), m.servent());
            case Ping _, Query _, Bye _, RouteReset _, RoutePatch _, Other _ -> message;
        };
    }

    private static Optional<Endpoint> parse(String text) {
        try {
            return Optional.of(Endpoint.parse(text.strip()))
                    .filter(address -> address.ip().v4());
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }
}
