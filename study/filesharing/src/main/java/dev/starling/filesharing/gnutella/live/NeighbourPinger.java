package dev.starling.filesharing.gnutella.live;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.filesharing.gnutella.GnutellaConfig.PongCaching;
import dev.starling.filesharing.gnutella.GnutellaMessage.Ping;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.protocol.LinkLoop;
import java.time.Duration;

/** Pings one neighbour, whose Pongs name its other neighbours, and closes the connection if it falls silent. It runs on the link's loop. */
final class NeighbourPinger {
    /** The parameters for an ultrapeer whose neighbours have pingers, which make the state machine's frequent Pings unnecessary. */
    static final PongCaching PONG_CACHING = new PongCaching(1, 10, Duration.ofSeconds(1), Duration.ofDays(1));

    /** The first intervals are short, so that peers that start together soon learn of each other. */
    private static final long INTERVAL_MIN_NS = Duration.ofMillis(1_500).toNanos();

    private static final long INTERVAL_MAX_NS = Duration.ofSeconds(10).toNanos();
    private static final long SILENCE_MAX_NS = Duration.ofSeconds(35).toNanos();

    private final Neighbour neighbour;
    private final TrafficCounter traffic;
    private final LinkLoop loop;
    private final LinkLoop.Timer timer;
    private long intervalNs = INTERVAL_MIN_NS;
    private long heardNs;

    private NeighbourPinger(Neighbour neighbour, TrafficCounter traffic) {
        this.neighbour = neighbour;
        this.traffic = traffic;
        loop = neighbour.link().loop();
        timer = loop.timer(this::ping);
        heardNs = loop.nowNs();
    }

    static NeighbourPinger start(Neighbour neighbour, TrafficCounter traffic) {
        NeighbourPinger pinger = new NeighbourPinger(neighbour, traffic);
        pinger.ping();
        return pinger;
    }

    void onMessage() {
        heardNs = loop.nowNs();
    }

    void stop() {
        timer.at(Env.NEVER);
    }

    private void ping() {
        if (loop.nowNs() - heardNs > SILENCE_MAX_NS) {
            neighbour.link().abort();
            return;
        }
        // gtk-gnutella answers a TTL of 2 only with its other ultrapeers, of which it may have none.
        int ttl = neighbour.isLeaf() || loop.nowNs() - heardNs > INTERVAL_MAX_NS ? 1 : 2;
        traffic.sent(neighbour.send(new Ping(Guid.random(loop.random()), ttl, 0, Bytes.EMPTY)));
        timer.at(loop.nowNs() + intervalNs);
        intervalNs = Math.min(INTERVAL_MAX_NS, 2 * intervalNs);
    }
}
