package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.MINUTE;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.host.flow.DefaultResourceLimits;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.serving.FairShare;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.autonat.AutoNatV1Stream;
import dev.starling.internal.libp2p.autonat.DialBackOrder;
import dev.starling.internal.libp2p.autonat.DialBackResult;
import dev.starling.internal.libp2p.autonat.DialBackStream;
import dev.starling.internal.libp2p.autonat.DialRequestClient;
import dev.starling.internal.libp2p.autonat.DialRequestServer;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The AutoNAT server (v1 and v2), which dials clients back so that they learn whether they are publicly reachable. To
 * prevent amplification, a client must send more bytes than a dial to a different IP address produces.
 */
final class AutoNatServer implements HostProtocol {
    private static final Duration V2_DIAL_TIMEOUT = Duration.ofSeconds(10);
    /** The maximum number of sequential dials for a v1 request. The client waits 30 s. */
    private static final int DIALS_MAX = 4;

    private static final Duration V1_DIAL_TIMEOUT = Duration.ofSeconds(5);
    private static final int PER_PEER_PER_MINUTE = 12;
    private static final int PER_PEER_CONCURRENT = 2;
    /** The limit of a host that is no relay, as in go-libp2p. Its clients have other servers, so reaching it is routine. */
    private static final int TOTAL_PER_MINUTE = 60;

    private static final Limit CONCURRENT = new Limit(
            "autonat-requests",
            "declined to test a client's address, which asks again later",
            DefaultResourceLimits.DIAL_BACKS_MAX + " concurrent AutoNAT requests, of which one IP address gets half",
            "run another seed if this continues");

    private static final int PEERS_MAX = 1024;
    /** The limit per minute for dials to an IP address other than the client's. */
    private static final int OTHER_IP_PER_MINUTE = 12;

    private volatile @Nullable ProtocolHost host;
    private final RateTable<PeerId> perPeerRate =
            new RateTable<>(PER_PEER_PER_MINUTE, MINUTE, PER_PEER_PER_MINUTE, PEERS_MAX);
    private final RateTable<String> totalRate = new RateTable<>(TOTAL_PER_MINUTE, MINUTE, TOTAL_PER_MINUTE, 1);
    private final RateTable<String> otherIpRate = new RateTable<>(OTHER_IP_PER_MINUTE, MINUTE, OTHER_IP_PER_MINUTE, 1);
    /** The number of requests in progress for each client. */
    private final Map<PeerId, Integer> inFlight = new HashMap<>();

    private final Map<Optional<IpAddress>, Integer> inFlightByAddress = new HashMap<>();
    private int inFlightTotal;

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException("this protocol has not been added to a host yet");
        }
        return present;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(DialRequestClient.PROTOCOL, this::serveV2, AutoNatV1Stream.PROTOCOL, this::serveV1);
    }

    /** Applies the rate limits to a new request. Runs on the event loop of any connection. */
    private synchronized boolean admits(HostConnection connection) {
        long nowNs = connection.loop().nowNs();
        PeerId peer = connection.remote();
        // A relayed client has no observed address, so the dial-back would go to the relay.
        boolean admits = !connection.relayed()
                && inFlight.getOrDefault(peer, 0) < PER_PEER_CONCURRENT
                && perPeerRate.take(peer, 1, nowNs)
                && hasCapacityFor(connection, nowNs);
        if (admits) {
            inFlightTotal++;
            inFlightByAddress.merge(holder(connection), 1, Integer::sum);
            inFlight.merge(peer, 1, Integer::sum);
        }
        host().incrementCounter(admits ? "autonat-asked" : "autonat-refused");
        return admits;
    }

    /** A relay may be its clients' only server, so only its sockets limit it. An address gets no more of them than remain for others. */
    private boolean hasCapacityFor(HostConnection client, long nowNs) {
        if (host().findProtocol(RelayService.class).isEmpty()) {
            return totalRate.take("", 1, nowNs);
        }
        if (inFlightByAddress.getOrDefault(holder(client), 0) < DefaultResourceLimits.DIAL_BACKS_MAX - inFlightTotal) {
            return true;
        }
        InternalHost.of(host()).reached(CONCURRENT);
        return false;
    }

    private static Optional<IpAddress> holder(HostConnection client) {
        return FairShare.holder(ip(client.remoteAddress()));
    }

    private synchronized void requestFinished(HostConnection client) {
        inFlightTotal--;
        inFlightByAddress.computeIfPresent(holder(client), (same, count) -> count == 1 ? null : count - 1);
        inFlight.computeIfPresent(client.remote(), (same, count) -> count == 1 ? null : count - 1);
    }

    /**
     * One request from its stream to its response, on the connection's event loop. It counts as in progress during the
     * dial-back, even if the client has reset the stream.
     */
    private abstract class Request<R> implements StreamUse.Result<R> {
        final HostConnection connection;
        final boolean refused;
        private @Nullable OpenedStream stream;
        private boolean counted;
        private boolean dialing;

        Request(HostConnection connection) {
            this.connection = connection;
            counted = admits(connection);
            refused = !counted;
        }

        /** Performs the dial-back, and must finish by calling {@link #respond}. */
        abstract void dial(R wanted);

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public void ready(R wanted) {
            dialing = true;
            dial(wanted);
        }

        /** Sends the response. May be called from any thread. */
        void respond(ByteBuffer answer) {
            connection.loop().execute(() -> {
                releaseSlot();
                OpenedStream open = stream;
                if (open != null) {
                    open.write(answer);
                    open.finish();
                }
            });
        }

        @Override
        public void ended(String code, String reason) {
            stream = null;
            if (!dialing) {
                releaseSlot();
            }
        }

        private void releaseSlot() {
            if (counted) {
                counted = false;
                requestFinished(connection);
            }
        }
    }

    private static Optional<IpAddress> ip(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip);
    }

    private static boolean mayBeDialed(Multiaddr address, HostConnection client) {
        Optional<IpAddress> source = ip(client.remoteAddress()).or(() -> PeerBook.UNKNOWN_SOURCE);
        return ObservedAddresses.isPublic(address) && PeerBook.acceptable(address, source);
    }

    /**
     * Returns whether this host has connectivity in the address's IP family. Otherwise a failed dial would prove
     * nothing.
     */
    private boolean hasFamily(Multiaddr address) {
        Optional<Boolean> family = ip(address).map(IpAddress::v4);
        return host().connections().stream()
                .map(HostConnection::remoteAddress)
                .filter(ObservedAddresses::isPublic)
                .anyMatch(other -> ip(other).map(IpAddress::v4).equals(family));
    }

    // ---- version 2

    private StreamUse<?> serveV2(HostConnection connection) {
        V2Request order = new V2Request(connection);
        return new StreamUse<>(new DialRequestServer(order.refused, address -> decide(address, connection)), order);
    }

    private DialRequestServer.Decision decide(Multiaddr address, HostConnection client) {
        if (!mayBeDialed(address, client) || !host().canDial(address) || !hasFamily(address)) {
            return DialRequestServer.Decision.PASS;
        }
        if (ip(address).equals(ip(client.remoteAddress()))) {
            return DialRequestServer.Decision.DIAL;
        }
        return mayDialOtherIp(client.loop().nowNs())
                ? DialRequestServer.Decision.DIAL_FOR_DATA
                : DialRequestServer.Decision.PASS;
    }

    private synchronized boolean mayDialOtherIp(long nowNs) {
        boolean may = otherIpRate.has("", 1, nowNs);
        if (!may) {
            host().incrementCounter("autonat-refused");
        }
        return may;
    }

    /**
     * Takes a token only after the client has sent its dial data, so a client that never sends it cannot exhaust the
     * limit.
     */
    private synchronized boolean takeOtherIpToken(long nowNs) {
        return otherIpRate.take("", 1, nowNs);
    }

    private final class V2Request extends Request<DialBackOrder> {
        V2Request(HostConnection connection) {
            super(connection);
        }

        @Override
        void dial(DialBackOrder order) {
            if (!ip(order.address()).equals(ip(connection.remoteAddress()))
                    && !takeOtherIpToken(connection.loop().nowNs())) {
                // Other clients have used up the limit in the meantime.
                host().incrementCounter("autonat-refused");
                respond(order.rejection());
                return;
            }
            host().dialBack(connection.remote(), order.address(), V2_DIAL_TIMEOUT, new ProtocolHost.ConnectCallback() {
                @Override
                public void connected(HostConnection made) {
                    sendNonce(made, order);
                }

                @Override
                public void failed(PeerException why) {
                    respond(order, false, false);
                }
            });
        }

        private void sendNonce(HostConnection made, DialBackOrder order) {
            AtomicBoolean nonceDelivered = new AtomicBoolean();
            made.loop()
                    .execute(() -> made.open(
                            List.of(DialBackStream.PROTOCOL),
                            new StreamUse<>(DialBackStream.server(order.nonce()), new StreamUse.Result<Long>() {
                                @Override
                                public void ready(Long nonce) {
                                    nonceDelivered.set(true);
                                }

                                @Override
                                public void ended(String code, String reason) {
                                    made.close();
                                    respond(order, true, nonceDelivered.get());
                                }
                            })));
        }

        private void respond(DialBackOrder order, boolean dialed, boolean nonceDelivered) {
            host().incrementCounter(dialed ? "autonat-dialed" : "autonat-dialed-in-vain");
            respond(order.response(dialed, nonceDelivered));
        }
    }

    // ---- version 1

    private StreamUse<?> serveV1(HostConnection connection) {
        return new StreamUse<>(AutoNatV1Stream.server(connection.remote()), new V1Request(connection));
    }

    /**
     * Returns the candidates for a v1 dial-back: the client's addresses at its observed IP address, the observed
     * address itself, and that IP address with the ports of its other addresses. A client behind a NAT may know only
     * private addresses and still needs a negative result.
     */
    static List<Multiaddr> v1Candidates(Multiaddr seen, List<Multiaddr> claimed) {
        Optional<IpAddress> at = ip(seen);
        if (at.isEmpty()) {
            return List.of();
        }
        Set<Multiaddr> all = new LinkedHashSet<>();
        claimed.stream().filter(address -> ip(address).equals(at)).forEach(all::add);
        all.add(seen);
        for (Multiaddr address : claimed) {
            if (!address.has(MultiaddrProtocol.P2P_CIRCUIT)
                    && ip(address).filter(ip -> ip.v4() == at.get().v4()).isPresent()) {
                List<Multiaddr.Component> there = new ArrayList<>(address.components());
                there.set(0, seen.components().getFirst());
                all.add(Multiaddr.of(there));
            }
        }
        return List.copyOf(all);
    }

    /** A v1 request. It dials the candidates sequentially, and only at the client's observed IP address. */
    private final class V1Request extends Request<List<Multiaddr>> {
        V1Request(HostConnection connection) {
            super(connection);
        }

        @Override
        void dial(List<Multiaddr> addresses) {
            Deque<Multiaddr> left = new ArrayDeque<>(v1Candidates(connection.remoteAddress(), addresses).stream()
                    .filter(address -> !refused && mayBeDialed(address, connection))
                    .filter(host()::canDial)
                    .limit(DIALS_MAX)
                    .toList());
            if (left.isEmpty()) {
                respond(new DialBackResult(DialBackResult.Outcome.NOT_TRIED, Optional.empty()));
            } else {
                next(left);
            }
        }

        private void next(Deque<Multiaddr> left) {
            Multiaddr address = left.poll();
            if (address == null) {
                respond(new DialBackResult(DialBackResult.Outcome.UNREACHABLE, Optional.empty()));
                return;
            }
            host().dialBack(connection.remote(), address, V1_DIAL_TIMEOUT, new ProtocolHost.ConnectCallback() {
                @Override
                public void connected(HostConnection made) {
                    made.close();
                    respond(new DialBackResult(DialBackResult.Outcome.REACHED, Optional.of(address)));
                }

                @Override
                public void failed(PeerException why) {
                    next(left);
                }
            });
        }

        private void respond(DialBackResult verdict) {
            respond(AutoNatV1Stream.response(verdict));
        }
    }
}
