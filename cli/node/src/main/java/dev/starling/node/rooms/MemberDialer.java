package dev.starling.node.rooms;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/** Connects to a member of a room for a file transfer: directly or through a relay if possible, and otherwise through other members. */
final class MemberDialer {
    /** The time allowed for dialing and hole punching before other members are asked to carry the file. */
    private static final Duration HEAD_START = Duration.ofSeconds(6);

    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Peer peer;
    private final ProtocolHost host;
    private final RoomTunnels tunnels;

    MemberDialer(Peer peer, RoomTunnels tunnels) {
        this.peer = peer;
        this.tunnels = tunnels;
        host = ProtocolHost.of(peer);
    }

    /**
     * Blocks for at most twice the timeout: the member is dialed first, and a tunnel is searched afterwards.
     *
     * @return a connection, which is a relay's limited one only if there is no other
     */
    Optional<Connection> connect(PeerId member, Duration timeout) {
        Duration dialing = tunnels.hasHopsTo(member) && timeout.compareTo(HEAD_START) > 0 ? HEAD_START : timeout;
        long headStartEndNs = nowNs() + dialing.toNanos();
        try {
            peer.connect(member, dialing);
        } catch (PeerException unreachable) {
            host.incrementCounter("chat-member-not-dialed");
        }
        Duration headStartLeft = Duration.ofNanos(headStartEndNs - nowNs());
        best(member)
                .ifPresent(first -> DirectConnections.await(peer, first, headStartLeft, () -> !needsTunnel(member)));
        long deadlineNs = nowNs() + timeout.toNanos();
        if (needsTunnel(member)) {
            tunnels.connect(member, timeout);
        }
        // Right after joining, the members along the route may not know of each other yet.
        while (best(member).isEmpty() && nowNs() < deadlineNs) {
            if (!tunnels.connect(member, Duration.ofNanos(deadlineNs - nowNs()))) {
                host.pending().await(Duration.ofNanos(Math.clamp(deadlineNs - nowNs(), 0, RETRY.toNanos())));
            }
        }
        return best(member);
    }

    private boolean needsTunnel(PeerId member) {
        return best(member).flatMap(Connection::relayLimit).isPresent() && tunnels.hasHopsTo(member);
    }

    private Optional<Connection> best(PeerId member) {
        return peer.connections().stream()
                .filter(one -> one.remote().equals(member) && one.isOpen())
                .min(Comparator.comparing(one -> one.relayLimit().isPresent()));
    }

    private long nowNs() {
        return host.eventLoop().nowNs();
    }
}
