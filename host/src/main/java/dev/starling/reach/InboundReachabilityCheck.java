package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.autonat.AutoNatV1Stream;
import dev.starling.internal.libp2p.autonat.DialBackResult;
import dev.starling.internal.libp2p.autonat.DialRequestClient;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether this host accepts truly unsolicited connections. An ordinary AutoNAT server has been dialed before, so
 * an address-restricted NAT admits it. Proof requires a connection from an IP address that no listening port has
 * contacted. Such a connection either arrives on its own, or this class dials a known peer from another port and asks
 * it to dial back. Runs on the host's event loop unless a method states otherwise.
 */
final class InboundReachabilityCheck implements HostProtocol {
    /** The interval between requests, which is also the longest that a request takes. */
    private static final long REQUEST_INTERVAL_NS = 20 * SECOND;

    private static final long ROUND_NS = 900 * SECOND;
    private static final int ASKED_MAX = 8;
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(5);

    private final ObservedAddresses observed;
    private final AutoNatClient autoNat;
    private volatile @Nullable ProtocolHost host;
    private LinkLoop.@Nullable Timer next;
    private boolean planned;
    /** The peers that have been asked in this round. */
    private final Set<PeerId> asked = new HashSet<>();

    private long roundEndsNs;
    /** The number of requests so far, used to rotate through the unconfirmed addresses. */
    private int requests;
    /** The connection that was dialed for a request, until its identify has finished. */
    private @Nullable HostConnection serverConnection;

    InboundReachabilityCheck(ObservedAddresses observed, AutoNatClient autoNat) {
        this.observed = observed;
        this.autoNat = autoNat;
    }

    private ProtocolHost host() {
        return Objects.requireNonNull(host);
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        next = given.eventLoop().timer(this::due);
        autoNat.watch(this::scheduleIfNeeded);
    }

    /** Runs on the connection's event loop. */
    @Override
    public void opened(HostConnection connection) {
        ProtocolHost present = host;
        if (present != null && !connection.outbound() && isUncontacted(connection.remoteAddress())) {
            present.eventLoop().execute(() -> onUnsolicited(connection));
        }
    }

    private boolean isUncontacted(Multiaddr address) {
        return ObservedAddresses.isPublic(address)
                && !host().hasRecentlyDialed(address.endpoint().orElseThrow().ip());
    }

    /**
     * Records an unsolicited connection if it arrived at a listening port, and not at one that a traversal attempt
     * opened.
     */
    private void onUnsolicited(HostConnection connection) {
        Multiaddr localAddress = connection.localAddress();
        Optional<Integer> port = localAddress.endpoint().map(Endpoint::port);
        boolean listens = host().boundAddresses().stream()
                .anyMatch(own -> own.endpoint().map(Endpoint::port).equals(port));
        if (listens) {
            observed.observedByAtLeast(1).stream()
                    .filter(address ->
                            ObservedAddresses.protocolsOf(address).equals(ObservedAddresses.protocolsOf(localAddress)))
                    .forEach(autoNat::unsolicitedSucceeded);
        }
    }

    private void scheduleIfNeeded() {
        if (!planned && !autoNat.unconfirmed().isEmpty()) {
            plan(SECOND);
        }
    }

    private void plan(long inNs) {
        planned = true;
        Objects.requireNonNull(next).at(host().eventLoop().nowNs() + inNs);
    }

    private void due() {
        planned = false;
        serverConnection = null;
        long nowNs = host().eventLoop().nowNs();
        if (asked.isEmpty() || nowNs >= roundEndsNs) {
            asked.clear();
            roundEndsNs = nowNs + ROUND_NS;
        }
        if (autoNat.unconfirmed().isEmpty()) {
            asked.clear();
        } else if (asked.size() >= ASKED_MAX) {
            plan(roundEndsNs - nowNs);
        } else {
            plan(REQUEST_INTERVAL_NS);
            host().withPeerBook(this::dialServer);
        }
    }

    private void dialServer(PeerBook book) {
        List<PeerId> known = new ArrayList<>(book.peers());
        known.removeAll(asked);
        host().connections().forEach(connection -> known.remove(connection.remote()));
        for (PeerId peer : known.reversed()) {
            List<Multiaddr> all = book.addresses(peer, host().eventLoop().nowNs());
            if (!all.isEmpty() && all.stream().allMatch(this::isUncontacted)) {
                asked.add(peer);
                host().connectDirectly(peer, all, /* holePunch= */ false, DIAL_TIMEOUT, new ServerDial());
                return;
            }
        }
    }

    private final class ServerDial implements ProtocolHost.ConnectCallback {
        @Override
        public void connected(HostConnection connection) {
            serverConnection = connection;
        }

        @Override
        public void failed(PeerException why) {
            host().incrementCounter("stranger-not-met");
        }
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        HostConnection made = serverConnection;
        if (made == null || made.number() != connection.number()) {
            return;
        }
        serverConnection = null;
        List<Multiaddr> unconfirmed = autoNat.unconfirmed();
        if (!unconfirmed.isEmpty()) {
            requestDialBack(connection, unconfirmed.get(Math.floorMod(requests++, unconfirmed.size())));
        }
    }

    /** Requests a dial-back. The inbound connection itself is the proof, so the nonce is not checked. */
    private void requestDialBack(HostConnection server, Multiaddr address) {
        StreamUse.Result<DialBackResult> answer = new StreamUse.Result<>() {
            @Override
            public void ready(DialBackResult verdict) {
                if (verdict.outcome() == DialBackResult.Outcome.UNREACHABLE) {
                    server.remoteAddress()
                            .endpoint()
                            .ifPresent(from -> host().eventLoop()
                                    .execute(() -> autoNat.unsolicitedFailed(
                                            address, from.ip().prefix())));
                }
            }

            @Override
            public void ended(String code, String reason) {}
        };
        if (server.supportsProtocol(DialRequestClient.PROTOCOL)) {
            DialRequestClient asker = new DialRequestClient(
                    List.of(address), host().eventLoop().random().nextLong());
            server.loop()
                    .execute(() -> server.open(List.of(DialRequestClient.PROTOCOL), new StreamUse<>(asker, answer)));
        } else if (server.supportsProtocol(AutoNatV1Stream.PROTOCOL)) {
            AutoNatV1Stream<DialBackResult> asker =
                    AutoNatV1Stream.client(host().identity().peerId(), List.of(address));
            server.loop().execute(() -> server.open(List.of(AutoNatV1Stream.PROTOCOL), new StreamUse<>(asker, answer)));
        }
    }

    @Override
    public void end() {
        Objects.requireNonNull(next).at(Env.NEVER);
    }
}
