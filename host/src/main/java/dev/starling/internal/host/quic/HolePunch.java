package dev.starling.internal.host.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.peer.protocol.LinkLoop;

/**
 * The listener's side of a hole punch (libp2p DCUtR). It sends random packets from the listening port to the dialer's address, so that the
 * local NAT admits the dialer's packets. The connection is then accepted as usual.
 */
final class HolePunch {
    /** The packets are small because the destination has not been validated. */
    private static final int PACKET_BYTES = 8;

    /** RFC 7983 assigns this first byte to no protocol, so receivers drop the packet. */
    private static final int NO_PROTOCOL = 4;

    private static final long GAP_NS_MIN = 10 * MS;
    private static final long GAP_NS_MAX = 200 * MS;

    /** Packets are frequent only at first. A late dialer still gets through, because a NAT mapping lasts at least 30 s. */
    private static final long FAST_PERIOD_NS = SECOND;

    private static final int SLOWDOWN_FACTOR = 5;
    private static final long TIMEOUT_NS = 10 * SECOND;

    private final QuicSocket socket;
    private final Endpoint to;
    private final Attempt attempt;
    private final LinkLoop loop;
    private final LinkLoop.Timer next;
    private final long begunNs;

    HolePunch(QuicSocket socket, Endpoint to, Attempt attempt) {
        this.socket = socket;
        this.to = to;
        this.attempt = attempt;
        loop = socket.transport.loop;
        next = loop.timer(this::send);
        begunNs = loop.nowNs();
        attempt.onCancel(() -> next.at(Env.NEVER));
    }

    /** Sends one packet and schedules the next. */
    void send() {
        long elapsedNs = loop.nowNs() - begunNs;
        if (!socket.isListening()) {
            attempt.fail(CloseCode.CLOSED.code, "the QUIC listener was closed");
        } else if (elapsedNs >= TIMEOUT_NS) {
            attempt.fail(
                    CloseCode.TIMEOUT.code,
                    "no QUIC connection arrived from it; a firewall may block UDP, or a NAT may change its ports");
        } else {
            byte[] noise = new byte[PACKET_BYTES];
            loop.random().nextBytes(noise);
            noise[0] = NO_PROTOCOL;
            socket.send(to, noise, PACKET_BYTES, PACKET_BYTES);
            long gapNs = GAP_NS_MIN + Math.floorMod(loop.random().nextLong(), GAP_NS_MAX - GAP_NS_MIN);
            next.at(loop.nowNs() + (elapsedNs < FAST_PERIOD_NS ? gapNs : SLOWDOWN_FACTOR * gapNs));
        }
    }
}
