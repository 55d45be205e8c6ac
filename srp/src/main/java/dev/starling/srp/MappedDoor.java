package dev.starling.srp;

import dev.starling.core.Endpoint;
import dev.starling.srp.body.PingBuilder;
import dev.starling.srp.body.SrpBody;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.peers.PeerTable;
import dev.starling.srp.sending.SendClass;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A port of the router's that leads to the main socket. Routers say so and do nothing, so it counts once somebody has come in there from a
 * port that was never spoken to: those who reflect answer a second time from their probe sockets, to whatever port they are told (§5).
 */
final class MappedDoor {
    private static final int ASKED_MAX = 3;

    private final SrpContext context;
    private final List<Endpoint> asked = new ArrayList<>();
    private String id = "";
    private @Nullable Endpoint outer;
    private boolean open;

    MappedDoor(SrpContext context) {
        this.context = context;
    }

    /** The router has mapped this endpoint; null for none. */
    void mapped(@Nullable Endpoint at) {
        outer = at;
        open = false;
    }

    /** Where strangers get in; null where they do not, or nobody has shown it. */
    @Nullable
    Endpoint open() {
        return open ? outer : null;
    }

    /** Has a few peers come in there, where others see us at the address of the mapping. */
    void tryOut(Endpoint seen) {
        Endpoint at = outer;
        if (at == null || open || !at.ip().equals(seen.ip())) {
            return;
        }
        id = context.nonce();
        asked.clear();
        List<KnownPeer> reflectors = context.peers.where(KnownPeer::direct);
        PeerTable.sample(reflectors, reflectors.size(), context.random());
        for (KnownPeer peer : reflectors.subList(0, Math.min(ASKED_MAX, reflectors.size()))) {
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

    /** Whether a pong belongs to this. */
    boolean isAnswered(int socket, Endpoint from, SrpBody.Pong pong) {
        if (!id.equals(pong.reflectionId())) {
            return false;
        }
        if (socket == SrpMachine.MAIN
                && !asked.contains(from)
                && asked.stream().anyMatch(one -> one.ip().equals(from.ip()))) {
            open = outer != null;
        }
        return true;
    }
}
