package dev.starling.swarm;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.Optional;

/**
 * The swarm's record of an established connection. Its timer closes it once it is redundant; see {@link Connections}.
 */
final class Kept extends Alarms.Alarm {
    final long link;
    final PeerId peer;
    final boolean outbound;
    final Optional<IpAddress> ip;
    final boolean relayed;
    /** Whether it was requested as an additional connection, in which case it is never closed as a duplicate. */
    final boolean anew;

    final long sinceNs;
    private final Connections connections;
    /** Whether it is shutting down: it accepts no new streams and ends after the existing ones. */
    boolean leaving;

    private int streams;
    private long idleSinceNs;

    /** The properties of a connection at the time that it is established. */
    record Origin(long link, PeerId peer, boolean outbound, Optional<IpAddress> ip, boolean relayed, boolean anew) {}

    Kept(Origin origin, Connections connections, Alarms alarms, long nowNs) {
        super(alarms);
        link = origin.link();
        peer = origin.peer();
        outbound = origin.outbound();
        ip = origin.ip();
        relayed = origin.relayed();
        anew = origin.anew();
        this.connections = connections;
        sinceNs = nowNs;
        idleSinceNs = nowNs;
    }

    void streams(int count, long nowNs) {
        if (count <= 0 && streams > 0) {
            idleSinceNs = nowNs;
        }
        streams = Math.max(0, count);
    }

    boolean idle() {
        return streams == 0;
    }

    long idleSinceNs() {
        return idleSinceNs;
    }

    /** Returns the connection's network group. All connections without an IP address form one group. */
    Optional<Prefix> group() {
        return ip.map(Prefix::group);
    }

    @Override
    void due(Env<? super SwarmOutput> env) {
        connections.superfluous(this, env);
    }
}
