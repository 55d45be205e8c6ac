package dev.starling.net.quic;

import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Follows the client of one connection to a new address, by means of {@link PathAliases}. Confined to the socket's loop. */
final class Migration {
    /** An alias lasts for a ping, a probe timeout and the probe's acknowledgement, with a margin for losses. */
    private static final int ALIAS_ROUND_TRIPS = 12;

    private static final long ALIAS_NS_MIN = 500_000_000L;

    private final QuicSocket socket;
    private final QuicLink link;
    private final List<InetSocketAddress> paths = new ArrayList<>();
    /** The abandoned address to which an alias has made quiche return. */
    private @Nullable InetSocketAddress oldPath;
    /** Ends the outbound half of an alias whose inbound half has expired. */
    private @Nullable Runnable endAlias;
    /** The packets that the old path had received at the last check. */
    private long received;

    Migration(QuicSocket socket, QuicLink link) {
        this.socket = socket;
        this.link = link;
    }

    /** Handles an authentic packet from a new address, which quiche now validates. */
    void pathAdded(InetSocketAddress from) {
        paths.add(from);
        socket.guard.addPath(from, link);
        // quiche replaces unused paths, so a client can add any number of them.
        if (paths.size() > QuicCodecs.PATHS_MAX) {
            socket.guard.removePath(paths.removeFirst(), link);
        }
    }

    /** Handles quiche's change to a validated path. */
    void pathChanged(InetSocketAddress to) {
        if (socket.aliases.isAliased(to)) {
            oldPath = to;
            return;
        }
        InetSocketAddress abandoned = oldPath == null ? link.remote() : oldPath;
        leaveOldPath();
        if (to.equals(link.remote())) {
            return;
        }
        link.moveTo(to);
        socket.aliases.add(abandoned, to);
        QuicConnectionPathStats now = link.path().stats();
        long aliasNs = ALIAS_NS_MIN + ALIAS_ROUND_TRIPS * (now == null ? 0 : now.rtt());
        socket.loop.io().schedule(() -> expire(abandoned, to, aliasNs), aliasNs, TimeUnit.NANOSECONDS);
        // quiche changes its path only for a packet from the client.
        link.ping();
    }

    /** quiche sends to the old address until the client's next packet, so those packets are still redirected. */
    private void expire(InetSocketAddress old, InetSocketAddress current, long aliasNs) {
        socket.aliases.removeInbound(old, current);
        if (old.equals(oldPath) && current.equals(link.remote())) {
            received = packetsOnActivePath();
            Future<?> watch = socket.loop
                    .io()
                    .scheduleWithFixedDelay(() -> checkReturn(old), aliasNs, aliasNs, TimeUnit.NANOSECONDS);
            endAlias = () -> {
                watch.cancel(false);
                socket.aliases.removeOutbound(old, current);
            };
            socket.linksWith(current).forEach(QuicLink::ping);
            // The alias has hidden the change from the other connections of the client's socket.
            socket.linksWith(old).forEach(QuicLink::ping);
        } else {
            socket.aliases.removeOutbound(old, current);
        }
    }

    /**
     * Follows a client that has returned to its old address, for which quiche reports no change. Silence alone does not
     * show that, because the new path may be losing packets.
     */
    private void checkReturn(InetSocketAddress old) {
        long before = received;
        // While another connection's alias lasts, packets from the new address are counted for the old one.
        boolean aliased = socket.aliases.isPresentedAs(link.remote(), old);
        received = aliased ? Long.MAX_VALUE : packetsOnActivePath();
        if (!aliased && received > before && link.path().leadsTo(old)) {
            leaveOldPath();
            link.moveTo(old);
        }
    }

    private long packetsOnActivePath() {
        QuicConnectionPathStats now = link.path().stats();
        return now == null ? 0 : now.recv();
    }

    void close() {
        leaveOldPath();
        paths.forEach(address -> socket.guard.removePath(address, link));
    }

    private void leaveOldPath() {
        oldPath = null;
        if (endAlias != null) {
            endAlias.run();
            endAlias = null;
        }
    }
}
