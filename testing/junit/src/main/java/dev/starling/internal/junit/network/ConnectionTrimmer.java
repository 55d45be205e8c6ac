package dev.starling.internal.junit.network;

import dev.starling.internal.core.util.Nanos;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import java.util.function.BooleanSupplier;

/**
 * Closes connections as the connection manager of a busy node does. The traffic that keeps a real node at its high watermark is not
 * simulated, so each connection is trimmed at a random time after the grace period instead.
 */
final class ConnectionTrimmer implements HostProtocol {
    /** Kubo's {@code Swarm.ConnMgr.GracePeriod}. */
    private static final long GRACE_NS = 20 * Nanos.SECOND;

    private static final long SPREAD_NS = 60 * Nanos.SECOND;

    private final BooleanSupplier exempt;

    /** @param exempt tests whether the node relays or provides something, for which a real node would tag the connection */
    ConnectionTrimmer(BooleanSupplier exempt) {
        this.exempt = exempt;
    }

    @Override
    public void opened(HostConnection connection) {
        LinkLoop loop = connection.loop();
        loop.execute(() -> loop.timer(() -> trim(connection))
                .at(loop.nowNs() + GRACE_NS + loop.random().nextLong(SPREAD_NS)));
    }

    private void trim(HostConnection connection) {
        if (!connection.isOpen()) {
            return;
        }
        if (exempt.getAsBoolean()) {
            opened(connection);
        } else {
            connection.abort("trimmed", "the node is above its high watermark");
        }
    }
}
