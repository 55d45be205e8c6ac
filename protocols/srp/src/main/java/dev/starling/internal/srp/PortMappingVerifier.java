package dev.starling.internal.srp;

import dev.starling.core.Endpoint;
import dev.starling.internal.srp.body.PingBuilder;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.peers.PeerTable;
import dev.starling.internal.srp.sending.SendClass;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a router's port mapping to the main socket. Some routers report a mapping that does not work, so it counts
 * only after a datagram has arrived through it from a port that was never contacted. Reflectors provide this datagram,
 * because they send a second response from their probe socket to any requested port (§5).
 */
final class PortMappingVerifier {
    private static final int REFLECTORS_MAX = 3;

    private final SrpContext context;
    private final List<Endpoint> asked = new ArrayList<>();
    private String id = "";
    private @Nullable Endpoint external;
    private boolean verified;

    PortMappingVerifier(SrpContext context) {
        this.context = context;
    }

    /** Sets the external endpoint that the router has mapped, or null if there is no mapping. */
    void mapped(@Nullable Endpoint at) {
        external = at;
        verified = false;
    }

    /** Returns the endpoint that accepts unsolicited datagrams, or null if no mapping has been verified. */
    @Nullable
    Endpoint verifiedEndpoint() {
        return verified ? external : null;
    }

    /** Asks a few peers to send to the mapped port, provided that the mapping's address equals the observed address. */
    void verify(Endpoint seen) {
        Endpoint at = external;
        if (at == null || verified || !at.ip().equals(seen.ip())) {
            return;
        }
        id = context.nonce();
        asked.clear();
        List<KnownPeer> reflectors = context.peers.where(KnownPeer::direct);
        PeerTable.sample(reflectors, reflectors.size(), context.random());
        for (KnownPeer peer : reflectors.subList(0, Math.min(REFLECTORS_MAX, reflectors.size()))) {
            asked.add(peer.endpoint);
            SrpBody.Ping ping = new PingBuilder(context.selfId)
                    .isReflection(true)
                    .reflectionId(id)
                    .probeExternalPort(at.port())
                    .uptime(context.uptimeMs())
                    .timestamp(context.epochMs())
                    .build();
            SrpPacket packet = context.control(SrpType.PING, ping)
                    .clusterId(context.setup.clusterId())
                    .usr4(context.mark())
                    .build();
            context.send(peer.endpoint, SrpMachine.MAIN, packet, SendClass.CONTROL);
        }
    }

    /** Handles a pong, and returns whether it belongs to this verification. */
    boolean onPong(int socket, Endpoint from, SrpBody.Pong pong) {
        if (!id.equals(pong.reflectionId())) {
            return false;
        }
        if (socket == SrpMachine.MAIN
                && !asked.contains(from)
                && asked.stream().anyMatch(one -> one.ip().equals(from.ip()))) {
            verified = external != null;
        }
        return true;
    }
}
