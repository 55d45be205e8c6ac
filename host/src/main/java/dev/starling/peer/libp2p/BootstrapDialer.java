package dev.starling.peer.libp2p;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.LinkLoop;
import dev.starling.swarm.SwarmOutput.Unreachable.Attempt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Dials all bootstrap peers at startup, and again with exponential backoff while there are too few connections. Runs on
 * the host's event loop.
 */
final class BootstrapDialer {
    private static final long SECOND = 1_000_000_000L;
    private static final long INITIAL_BACKOFF_NS = 2 * SECOND;
    private static final long MAX_BACKOFF_NS = 300 * SECOND;
    /** The longest backoff without any connection, when only the bootstrap peers can help. */
    private static final long ISOLATED_MAX_BACKOFF_NS = 30 * SECOND;

    private static final long DIAL_TIMEOUT_NS = 30 * SECOND;

    /**
     * The maximum number of peers dialed in one round, because a dnsaddr list is controlled by its owner and may be
     * long.
     */
    private static final int PEERS_MAX = 32;

    private static final int ANSWERED_MAX = 1024;

    private final List<Multiaddr> addresses;
    private final int minConnections;
    private final IntSupplier connections;
    private final Predicate<PeerId> connected;
    private final NameResolver resolver;
    private final Consumer<ConnectRequests.ConnectRequest> connect;
    private final Runnable dialed;
    private final LinkLoop home;
    private final LinkLoop.Timer timer;
    private long backOffNs = INITIAL_BACKOFF_NS;
    /**
     * The peer that responded at each address without a peer id, so that it is not dialed again while it is connected.
     */
    private final Map<Multiaddr, PeerId> peersByAddress = new HashMap<>();

    /** The addresses at which a peer with a different id responded, each with its warning message. */
    private final Map<Multiaddr, String> wrongPeerWarnings = new LinkedHashMap<>();

    private final Consumer<? super String> onWrongPeer;
    private int connectionsBefore;
    private boolean begun;
    private boolean waiting;
    private int open;
    private long rounds;
    private long reached;
    private long failed;
    private String lastFailure = "";

    /**
     * The services that the host provides.
     *
     * @param connections returns the number of connections
     * @param connected tests whether a peer is connected
     * @param dialed called when a round of dials has finished
     */
    record HostServices(
            LinkLoop home,
            NameResolver resolver,
            IntSupplier connections,
            Predicate<PeerId> connected,
            Consumer<ConnectRequests.ConnectRequest> connect,
            Runnable dialed) {}

    /**
     * @param minConnections the number of connections below which the bootstrap peers are dialed again
     * @param onWrongPeer receives a warning if an address has the wrong peer id
     */
    BootstrapDialer(
            List<Multiaddr> addresses,
            int minConnections,
            Consumer<? super String> onWrongPeer,
            HostServices services) {
        this.onWrongPeer = onWrongPeer;
        this.addresses = List.copyOf(addresses);
        this.minConnections = minConnections;
        home = services.home();
        resolver = services.resolver();
        connections = services.connections();
        connected = services.connected();
        connect = services.connect();
        dialed = services.dialed();
        timer = home.timer(this::due);
    }

    /** Starts the first round. Called when the host is listening and may dial. */
    void begin() {
        if (!addresses.isEmpty() && !begun) {
            begun = true;
            round();
        }
    }

    /** Returns whether a peer is known to be a bootstrap peer. */
    boolean includes(PeerId peer) {
        return peersByAddress.containsValue(peer)
                || addresses.stream().anyMatch(address -> address.peerId().equals(Optional.of(peer)));
    }

    /** Returns whether a round of dials is in progress. */
    boolean isDialing() {
        return open > 0;
    }

    /** Returns a human-readable diagnosis if the host has bootstrap addresses but no connection at all. */
    Optional<String> diagnosis() {
        if (addresses.isEmpty() || connections.getAsInt() > 0) {
            return Optional.empty();
        }
        if (!wrongPeerWarnings.isEmpty()) {
            return Optional.of("no bootstrap peer is connected: " + String.join("; ", wrongPeerWarnings.values()));
        }
        String what = lastFailure.isEmpty() ? addresses.getFirst() + ": no answer yet" : lastFailure;
        String needed = addresses.stream().allMatch(address -> address.has(MultiaddrProtocol.QUIC_V1))
                ? "UDP to its port, or add its TCP address"
                : "outbound connections to its port; some allow only ports 80 and 443";
        return Optional.of("no bootstrap peer is connected (" + what
                + "): check that one is running and that this network allows " + needed);
    }

    /** Schedules or cancels the next round after the number of connections has changed. */
    void reschedule() {
        if (!begun || open > 0) {
            return;
        }
        int count = connections.getAsInt();
        boolean alone = count == 0;
        boolean lostAll = alone && connectionsBefore > 0;
        connectionsBefore = count;
        if (count >= minConnections) {
            backOffNs = INITIAL_BACKOFF_NS;
            waiting = false;
            timer.at(Env.NEVER);
        } else if (!waiting || lostAll) {
            waiting = true;
            // Losing all connections resets the backoff, however long the host has been waiting for more peers.
            backOffNs = lostAll ? INITIAL_BACKOFF_NS : backOffNs;
            // Jitter prevents a thundering herd when a node with many connections goes down.
            long jitterNs = (long) (backOffNs * (home.random().nextDouble() - 0.5) / 2);
            timer.at(home.nowNs() + backOffNs + jitterNs);
            backOffNs = Math.min(alone ? ISOLATED_MAX_BACKOFF_NS : MAX_BACKOFF_NS, 2 * backOffNs);
        }
    }

    private void due() {
        waiting = false;
        if (connections.getAsInt() < minConnections) {
            round();
        } else {
            reschedule();
        }
    }

    private void round() {
        rounds++;
        open = 1;
        List<Multiaddr> named =
                addresses.stream().filter(NameResolver::hasDnsName).toList();
        List<Multiaddr> plain = addresses.stream()
                .filter(address -> !NameResolver.hasDnsName(address))
                .toList();
        dial(plain);
        if (!named.isEmpty()) {
            open++;
            resolver.resolve(named, DIAL_TIMEOUT_NS, answer -> {
                dial(answer.all());
                dialFinished();
            });
        }
        dialFinished();
    }

    private void dial(List<Multiaddr> found) {
        Map<PeerId, List<Multiaddr>> byPeer = new LinkedHashMap<>();
        List<Multiaddr> unnamed = new ArrayList<>();
        for (Multiaddr address : found) {
            address.peerId()
                    .ifPresentOrElse(
                            id -> byPeer.computeIfAbsent(id, none -> new ArrayList<>())
                                    .add(address),
                            () -> unnamed.add(address));
        }
        int dialed = 0;
        for (Map.Entry<PeerId, List<Multiaddr>> one : byPeer.entrySet()) {
            if (!connected.test(one.getKey()) && dialed++ < PEERS_MAX) {
                requestConnection(Optional.of(one.getKey()), one.getValue());
            }
        }
        // Addresses without a peer id may belong to different peers, so each is dialed separately.
        for (Multiaddr address : unnamed) {
            PeerId before = peersByAddress.get(address);
            if ((before == null || !connected.test(before)) && dialed++ < PEERS_MAX) {
                requestConnection(Optional.empty(), List.of(address));
            }
        }
    }

    private void requestConnection(Optional<PeerId> peer, List<Multiaddr> to) {
        open++;
        connect.accept(new ConnectRequests.ConnectRequest(peer, to, false, DIAL_TIMEOUT_NS, new DialCallback(peer, to))
                .asTrusted());
    }

    private final class DialCallback implements ConnectRequests.Callback {
        private final Optional<PeerId> peer;
        private final List<Multiaddr> to;

        private DialCallback(Optional<PeerId> peer, List<Multiaddr> to) {
            this.peer = peer;
            this.to = to;
        }

        @Override
        public void tried(List<Attempt> attempts) {
            for (Attempt attempt : attempts) {
                // Other attempted addresses come from the peer store and are not configuration errors.
                to.stream()
                        .filter(address ->
                                address.withoutPeerId().equals(attempt.address().withoutPeerId()))
                        .filter(address -> attempt.code().endsWith("wrong-peer"))
                        .forEach(address -> reportWrongPeer(address, attempt.reason()));
            }
        }

        @Override
        public void reached(HostedConnection connection) {
            reached++;
            if (peersByAddress.size() >= ANSWERED_MAX) {
                peersByAddress.clear();
            }
            to.forEach(wrongPeerWarnings::remove);
            if (peer.isEmpty()) {
                to.forEach(address -> peersByAddress.put(address, connection.remote()));
            }
            dialFinished();
        }

        @Override
        public void failed(PeerException why) {
            failed++;
            lastFailure = String.valueOf(why.getMessage());
            dialFinished();
        }
    }

    private void reportWrongPeer(Multiaddr address, String reason) {
        String warning = "the peer id in " + address + " does not match the peer at that address (" + reason
                + "); use the address that the peer prints now. A peer keeps its id only with a key or a state folder";
        if (wrongPeerWarnings.size() < PEERS_MAX && wrongPeerWarnings.putIfAbsent(address, warning) == null) {
            onWrongPeer.accept(warning);
        }
    }

    private void dialFinished() {
        open--;
        reschedule();
        if (open == 0) {
            dialed.run();
        }
    }

    /** Stops dialing. */
    void stop() {
        begun = false;
        timer.at(Env.NEVER);
    }

    /** Adds this object's counters to {@code all}. */
    void counters(Map<String, Long> all) {
        if (!addresses.isEmpty()) {
            all.put("bootstrap.rounds", rounds);
            all.put("bootstrap.reached", reached);
            all.put("bootstrap.failed", failed);
        }
        if (!wrongPeerWarnings.isEmpty()) {
            all.put("bootstrap.wrong-peer", (long) wrongPeerWarnings.size());
        }
    }
}
