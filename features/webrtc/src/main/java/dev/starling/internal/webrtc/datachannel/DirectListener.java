package dev.starling.internal.webrtc.datachannel;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.webrtc.dtls.DtlsCookies;
import dev.starling.internal.webrtc.dtls.DtlsMachine;
import dev.starling.internal.webrtc.ice.Checks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The socket of a webrtc-direct server, which is an ICE-lite agent for any number of clients. Clients choose the
 * password, so a check proves nothing. Checks and first hellos are therefore answered without state and with fewer
 * bytes than they have, and a route is created only when a DTLS cookie returns.
 *
 * <p>A client may move to another address. It is followed when an authentic record has come from the new address and
 * that address has answered a check of ours.
 */
public final class DirectListener {
    /** The limit for handshakes in progress, as in go-libp2p. */
    private static final int HANDSHAKES_MAX = 128;
    /** The limit for those from one /24 or /64 network. */
    private static final int HANDSHAKES_PER_PREFIX_MAX = 32;

    private static final int ADDRESSES_PER_ROUTE_MAX = 8;
    private static final long PROBE_INTERVAL_NS = 200_000_000L;
    private static final int AMPLIFICATION_MAX = 3;

    /** Receives the outputs. */
    public interface Listener {
        /** Sends a datagram from the socket. */
        void transmit(Endpoint to, byte[] datagram);

        /** Creates the session for a client. It receives the hello afterwards. */
        Receiver accept(Route route, DtlsCookies.Verdict.Verified hello);

        /** Counts a dropped datagram. */
        void count(String name);
    }

    /** Takes the DTLS datagrams of one client. */
    public interface Receiver {
        /** Handles a datagram, and returns whether it was new and authentic. */
        boolean receive(byte[] datagram);
    }

    /** The path to one client. */
    public final class Route {
        private final IpAddress prefix;
        private final List<Endpoint> addresses = new ArrayList<>(1);
        private Endpoint current;
        private Receiver receiver = datagram -> false;
        private @Nullable DirectCredentials credentials;
        private @Nullable Endpoint probed;
        private Bytes probe = Bytes.EMPTY;
        private long nextProbeNs;

        /** The bytes that may be sent to the probed address before it has responded. */
        private long probeCreditBytes;

        private boolean handshaking = true;

        private Route(Endpoint address) {
            current = address;
            prefix = address.ip().prefix();
        }

        /** Returns the address to which datagrams are sent. */
        public Endpoint address() {
            return current;
        }

        /** Releases the route's place among the handshakes in progress. */
        public void established() {
            if (handshaking) {
                handshaking = false;
                handshakes--;
                handshakesByPrefix.computeIfPresent(prefix, (any, count) -> count == 1 ? null : count - 1);
            }
        }

        /** Removes the route. */
        public void close() {
            established();
            addresses.forEach(address -> routes.remove(address, this));
            if (credentials != null) {
                byCredentials.remove(credentials, this);
            }
        }
    }

    private final Listener listener;
    private final DtlsCookies cookies;
    private final Map<Endpoint, Route> routes = new HashMap<>();
    private final Map<DirectCredentials, Route> byCredentials = new HashMap<>();
    private final Map<IpAddress, Integer> handshakesByPrefix = new HashMap<>();
    private int handshakes;
    private boolean accepting = true;

    /** Creates the listener for one socket. */
    public DirectListener(Listener listener, RandomGenerator random) {
        this.listener = listener;
        cookies = new DtlsCookies(random);
    }

    /** Refuses new clients from now on. */
    public void stopAccepting() {
        accepting = false;
    }

    /** Returns whether no client has a route. */
    public boolean isEmpty() {
        return routes.isEmpty();
    }

    /** Handles a datagram. */
    public void receive(Endpoint from, byte[] datagram, Env<?> env) {
        Route route = routes.get(from);
        if (!DtlsMachine.isDtls(datagram)) {
            receiveStun(route, from, datagram, env);
        } else if (route == null) {
            receiveHello(from, datagram, env);
        } else if (route.receiver.receive(datagram) && !from.equals(route.current)) {
            probe(route, from, datagram.length, env);
        }
    }

    private void receiveStun(@Nullable Route route, Endpoint from, byte[] datagram, Env<?> env) {
        StunMessage message = Checks.decode(datagram);
        if (message == null) {
            listener.count("direct-malformed");
        } else if (message.type() == StunMessage.Type.REQUEST) {
            receiveCheck(route, from, message, datagram);
        } else if (route != null
                && from.equals(route.probed)
                && message.transaction().equals(route.probe)) {
            route.current = from;
            route.nextProbeNs = env.nowNs() + PROBE_INTERVAL_NS;
            listener.count("direct-moved");
        }
    }

    private void receiveCheck(@Nullable Route known, Endpoint from, StunMessage request, byte[] datagram) {
        DirectCredentials credentials = request.text(StunAttribute.USERNAME)
                .flatMap(DirectCredentials::ofUsername)
                .filter(implied -> Checks.isSigned(datagram, implied.server().password()))
                .orElse(null);
        if (credentials == null) {
            listener.count("direct-unauthorized");
            return;
        }
        Route route = known == null ? byCredentials.get(credentials) : known;
        if (route == null && !accepting) {
            listener.count("direct-not-accepting");
            return;
        }
        if (route != null && known == null) {
            addAddress(route, from);
        } else if (route != null
                && route.credentials == null
                && byCredentials.putIfAbsent(credentials, route) == null) {
            route.credentials = credentials;
        }
        listener.transmit(
                from,
                Checks.sign(Checks.success(request, from), credentials.server().password()));
    }

    private void addAddress(Route route, Endpoint address) {
        if (route.addresses.size() == ADDRESSES_PER_ROUTE_MAX) {
            routes.remove(route.addresses.remove(route.addresses.getFirst().equals(route.current) ? 1 : 0));
        }
        route.addresses.add(address);
        routes.put(address, route);
    }

    private void probe(Route route, Endpoint address, int receivedBytes, Env<?> env) {
        if (!address.equals(route.probed)) {
            route.probed = address;
            route.probe = Bytes.EMPTY;
            route.probeCreditBytes = 0;
        }
        route.probeCreditBytes += (long) AMPLIFICATION_MAX * receivedBytes;
        DirectCredentials credentials = route.credentials;
        if (credentials == null || env.nowNs() < route.nextProbeNs) {
            return;
        }
        StunMessage request = Checks.request(
                credentials.client().ufrag(), credentials.server().ufrag(), false, 0, false, env.random());
        // The client chooses the username fragments, and thereby the size of the check.
        byte[] check = Checks.sign(request, credentials.client().password());
        if (check.length <= route.probeCreditBytes) {
            route.probeCreditBytes -= check.length;
            route.probe = request.transaction();
            route.nextProbeNs = env.nowNs() + PROBE_INTERVAL_NS;
            listener.transmit(address, check);
        }
    }

    private void receiveHello(Endpoint from, byte[] datagram, Env<?> env) {
        if (!accepting) {
            listener.count("direct-not-accepting");
            return;
        }
        switch (cookies.examine(from, datagram, env.nowNs())) {
            case DtlsCookies.Verdict.NoHello() -> listener.count("direct-no-hello");
            case DtlsCookies.Verdict.Challenge(byte[] response) -> listener.transmit(from, response);
            case DtlsCookies.Verdict.Verified hello -> {
                Route route = new Route(from);
                if (handshakes >= HANDSHAKES_MAX
                        || handshakesByPrefix.getOrDefault(route.prefix, 0) >= HANDSHAKES_PER_PREFIX_MAX) {
                    listener.count("direct-too-many-handshakes");
                    return;
                }
                handshakes++;
                handshakesByPrefix.merge(route.prefix, 1, Integer::sum);
                addAddress(route, from);
                route.receiver = listener.accept(route, hello);
                route.receiver.receive(datagram);
            }
        }
    }
}
