package dev.starling.internal.host.libp2p;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.connect.ConnectFailure;
import dev.starling.internal.host.connect.ConnectRequest;
import dev.starling.peer.protocol.LinkLoop;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Releases the connections that an outbound-only host needs only to find its targets, which are the peers that the application has
 * connected to. Relays and bootstrap nodes admit few connections from one IP address; go-libp2p admits eight.
 *
 * <pre>
 *   SEARCHING --every target has had a working direct connection for 3 s--> RELEASED
 *   RELEASED: bootstrapping is paused, and idle connections that are not direct ones to a target are closed
 *   RELEASED --a target's path is silent or closed, or another peer is searched--> SEARCHING: the relays and bootstrap peers are dialed
 * </pre>
 *
 * <p>Runs on the host's event loop.
 */
final class OutboundOnly {
    private static final long CHECK_NS = 250 * MS;
    /** A new direct connection may still be replaced by a better one, which needs the relay. */
    private static final long SETTLE_NS = 3 * SECOND;
    /** A protocol that has dialed a connection gets this time to open its stream. */
    private static final long IDLE_NS = SECOND;
    /** A peer that has been disconnected for this long is no longer a target. */
    private static final long FORGET_NS = 60 * SECOND;

    private static final int TARGETS_MAX = 1024;
    private static final int RELAYS_MAX = 8;

    private final LinkLoop home;
    private final LinkLoop.Timer timer;
    private final Collection<HostedConnection> connections;
    private final BootstrapDialer bootstrap;
    private final BooleanSupplier searching;
    private final BiConsumer<ConnectRequest, ConnectRequests.Callback> connect;
    /** The time at which each target was last connected. */
    private final Map<PeerId, Long> targets = BoundedMap.fifo(TARGETS_MAX);
    /** The addresses of the relays through which targets were reached. */
    private final Map<PeerId, Multiaddr> relays = BoundedMap.fifo(RELAYS_MAX);

    private Map<Long, Long> idleSinceNs = Map.of();
    private long directSinceNs = Env.NEVER;
    private boolean released;

    /**
     * @param connections a live view of the established connections
     * @param searching tests whether the host is searching for a peer
     */
    OutboundOnly(
            LinkLoop home,
            Collection<HostedConnection> connections,
            BootstrapDialer bootstrap,
            BooleanSupplier searching,
            BiConsumer<ConnectRequest, ConnectRequests.Callback> connect) {
        this.home = home;
        this.connections = connections;
        this.bootstrap = bootstrap;
        this.searching = searching;
        this.connect = connect;
        timer = home.timer(this::check);
    }

    /** Records a connection that the application has requested. */
    void add(HostedConnection connection) {
        if (targets.isEmpty()) {
            timer.at(home.nowNs() + CHECK_NS);
        }
        targets.put(connection.remote(), home.nowNs());
        rememberRelay(connection);
    }

    private void rememberRelay(HostedConnection toTarget) {
        if (!toTarget.relayed()) {
            return;
        }
        String circuit = toTarget.remoteAddress().toString();
        for (HostedConnection relay : connections) {
            if (relay.outbound() && !relay.relayed() && circuit.contains("/p2p/" + relay.remote() + "/p2p-circuit")) {
                relays.put(relay.remote(), relay.remoteAddress().withPeerId(relay.remote()));
            }
        }
    }

    private void check() {
        long nowNs = home.nowNs();
        for (HostedConnection connection : connections) {
            if (targets.replace(connection.remote(), nowNs) != null) {
                rememberRelay(connection);
            }
        }
        targets.values().removeIf(connectedNs -> nowNs - connectedNs > FORGET_NS);
        if (targets.isEmpty()
                || searching.getAsBoolean()
                || !targets.keySet().stream().allMatch(this::isDirect)) {
            resume();
        } else {
            directSinceNs = Math.min(directSinceNs, nowNs);
            closeIdle(nowNs);
        }
        if (!targets.isEmpty()) {
            timer.at(nowNs + CHECK_NS);
        }
    }

    /** One silent connection suffices to doubt the path, because an idle one beside it has not been probed. */
    private boolean isDirect(PeerId target) {
        List<HostedConnection> direct = connections.stream()
                .filter(one -> one.remote().equals(target) && !one.relayed() && one.isOpen())
                .toList();
        return !direct.isEmpty()
                && direct.stream().noneMatch(one -> one.activityMonitor().isSilent());
    }

    private void closeIdle(long nowNs) {
        if (!released && nowNs - directSinceNs >= SETTLE_NS) {
            released = true;
            bootstrap.pause();
        }
        Map<Long, Long> idle = new HashMap<>();
        for (HostedConnection connection : connections) {
            boolean needed = !connection.relayed() && targets.containsKey(connection.remote());
            if (!needed && connection.outbound() && connection.isOpen() && connection.streamCount() == 0) {
                long sinceNs = idleSinceNs.getOrDefault(connection.number(), nowNs);
                idle.put(connection.number(), sinceNs);
                if (released && nowNs - sinceNs >= IDLE_NS) {
                    connection.retire();
                }
            }
        }
        idleSinceNs = idle;
    }

    /** Dials the relays and the bootstrap peers again if they were released. */
    void resume() {
        directSinceNs = Env.NEVER;
        idleSinceNs = Map.of();
        if (released) {
            released = false;
            bootstrap.resume();
            List.copyOf(relays.values()).forEach(this::dial);
        }
    }

    /** Redials and the searches use the relay once it has identified itself. */
    private void dial(Multiaddr relay) {
        connect.accept(new ConnectRequest(relay.peerId(), List.of(relay), FORGET_NS), new ConnectRequests.Callback() {
            @Override
            public void reached(HostedConnection connection) {}

            @Override
            public void failed(ConnectFailure failure) {
                // The target has probably moved to another relay, which a search finds.
                relay.peerId().ifPresent(relays::remove);
            }
        });
    }

    void stop() {
        released = false;
        targets.clear();
        timer.at(Env.NEVER);
    }
}
