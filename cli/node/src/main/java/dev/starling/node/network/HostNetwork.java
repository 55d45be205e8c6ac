package dev.starling.node.network;

import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.listen.JoinedDhts;
import dev.starling.internal.host.listen.PortMappingControl;
import dev.starling.internal.host.listen.RelayControl;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Keeps a running host equal to its {@link NetworkSettings}. This class is not thread-safe. */
public final class HostNetwork {
    private static final Multiaddr LOOPBACK = Multiaddr.parse("/ip4/127.0.0.1/tcp/0");

    /** The default of {@link dev.starling.peer.PeerOptions#bootstrapRedialThreshold(int)}. */
    private static final int PUBLIC_REDIAL_THRESHOLD = 4;

    /** These ports lie below the ephemeral ranges of all systems, so no outbound connection occupies them. */
    private static final int KEPT_PORT_MIN = 20_000;

    private static final int KEPT_PORTS = 10_000;
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

    private final Peer peer;
    private final ProtocolHost host;
    private final InternalHost live;
    private final Predicate<PeerId> contacts;
    private NetworkSettings current;

    /**
     * @param initial the settings with which the peer was opened
     * @param contacts the peers that stay connected when a bootstrap peer is removed; it must not block
     */
    public HostNetwork(Peer peer, NetworkSettings initial, Predicate<PeerId> contacts) {
        this.contacts = contacts;
        this.peer = peer;
        host = ProtocolHost.of(peer);
        live = InternalHost.of(host);
        current = initial;
    }

    /** Returns a port that is the same in each run of a peer. */
    public static int keptPort(PeerId id) {
        return KEPT_PORT_MIN
                + Math.floorMod(
                        ByteBuffer.wrap(Hashes.sha256(id.bytes().toArray())).getInt(), KEPT_PORTS);
    }

    public static Multiaddr atFreePort(Multiaddr address) {
        return Multiaddr.parse(address.toString().replaceFirst("/(tcp|udp)/[0-9]+", "/$1/0"));
    }

    /** Applies settings, and returns a message for each listener that is missing. Each call tries those again. */
    public List<String> apply(NetworkSettings next) {
        NetworkSettings before = current;
        current = next;
        live.setSecurity(next.security());
        List<String> problems = listen(next.listeners(), !next.listeners().equals(before.listeners()));
        // Connections to contacts do not replace a seed, whereas any node of a public network replaces its bootstrap
        // peers.
        boolean listed = next.bootstrap().stream().anyMatch(address -> address.has(MultiaddrProtocol.DNSADDR));
        live.setBootstrap(next.bootstrap(), listed ? PUBLIC_REDIAL_THRESHOLD : Integer.MAX_VALUE);
        boolean lostPeer = !next.bootstrap().containsAll(before.bootstrap());
        if (lostPeer
                || next.privateDht() != before.privateDht()
                || before.bootstrap().isEmpty() != next.bootstrap().isEmpty()) {
            host.findProtocol(JoinedDhts.class).ifPresent(JoinedDhts::leaveAll);
            if (lostPeer) {
                leaveFormerNetwork();
            }
            joinDht();
        }
        if (!next.portLease().equals(before.portLease())) {
            host.eventLoop()
                    .execute(() -> host.findProtocol(PortMappingControl.class)
                            .ifPresent(mapping -> mapping.setLease(host, next.portLease())));
        }
        live.setMdns(next.mdns());
        return problems;
    }

    /** Waits briefly for the connections to close, because a DHT would adopt their peers. */
    private void leaveFormerNetwork() {
        host.eventLoop()
                .execute(() -> host.connections().stream()
                        .filter(one -> !host.isBootstrapPeer(one.remote()) && !contacts.test(one.remote()))
                        .forEach(this::dismiss));
        host.pending().await(CLOSE_WAIT);
    }

    /** A connection stays while it carries a circuit, which may be the only path to a peer. */
    private void dismiss(Connection connection) {
        host.findProtocol(RelayControl.class).ifPresent(relays -> relays.release(connection.remote()));
        if (host.connections().stream()
                .noneMatch(one -> one.remoteAddress().toString().contains(connection.remote() + "/p2p-circuit"))) {
            connection.close();
        }
    }

    private void joinDht() {
        if (!current.bootstrap().isEmpty()) {
            Dht.on(
                    peer,
                    (current.privateDht() ? DhtOptions.anyLocalDht() : DhtOptions.publicIpfs())
                            .mode(DhtOptions.Mode.CLIENT));
        }
    }

    private List<String> listen(NetworkSettings.Listeners wanted, boolean changed) {
        if (changed) {
            // The old listeners close first, because a port may move to another interface.
            live.listeners().stream()
                    .filter(one -> !wanted.required().contains(one)
                            && !wanted.optional().contains(one))
                    .forEach(live::removeListener);
        }
        List<String> problems = new ArrayList<>();
        boolean incomplete = wanted.chosen() && !live.listeners().containsAll(wanted.required());
        for (Multiaddr address : changed || wanted.chosen() ? wanted.required() : List.<Multiaddr>of()) {
            bind(address).ifPresent(reason -> {
                problems.add("the listener at " + address + " is not running yet: " + reason);
                bindOptional(atFreePort(address));
            });
        }
        if (changed || (incomplete && problems.isEmpty())) {
            wanted.optional().forEach(this::bindOptional);
        }
        // A host without a listener would make no relay reservation.
        if (live.listeners().isEmpty()) {
            bindOptional(LOOPBACK);
        }
        return problems;
    }

    private void bindOptional(Multiaddr address) {
        bind(address).ifPresent(_ -> host.incrementCounter("default-listener-failed"));
    }

    /** Returns the reason for a failure. */
    private Optional<String> bind(Multiaddr address) {
        try {
            if (!live.listeners().contains(address)) {
                live.addListener(address);
            }
            return Optional.empty();
        } catch (PeerException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
