package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.Optional;

/**
 * The swarm's record of an established connection. Its timer closes it once it is redundant; see {@link ConnectionTable}.
 */
final class ConnectionEntry extends TimerQueue.Timer {
    final long link;
    final PeerId peer;
    final boolean outbound;
    final Optional<IpAddress> ip;
    /** The connection's network group and its address. Both are empty for all connections without an IP address. */
    final Optional<IpPrefix> group;

    final Optional<IpPrefix> subscriber;
    final boolean relayed;
    /** Whether it was requested as an additional connection, in which case it is never closed as a duplicate. */
    final boolean additional;

    final long sinceNs;
    private final ConnectionTable connections;
    /** Whether it is shutting down: it accepts no new streams and ends after the existing ones. */
    boolean leaving;
    /** Whether the host prefers another connection, which this one therefore does not make redundant. */
    boolean superseded;

    private int streams;
    private long idleSinceNs;
    private boolean onlyExpendable;
    private long usedNs;

    /** The properties of a connection at the time that it is established. */
    record Origin(
            long link, PeerId peer, boolean outbound, Optional<IpAddress> ip, boolean relayed, boolean additional) {}

    ConnectionEntry(Origin origin, ConnectionTable connections, TimerQueue timers, long nowNs) {
        super(timers);
        link = origin.link();
        peer = origin.peer();
        outbound = origin.outbound();
        ip = origin.ip();
        group = ip.map(IpPrefix::group);
        subscriber = ip.map(IpPrefix::subscriber);
        relayed = origin.relayed();
        additional = origin.additional();
        this.connections = connections;
        sinceNs = nowNs;
        idleSinceNs = nowNs;
        usedNs = nowNs;
    }

    void setStreamCount(int count, long nowNs) {
        if (count <= 0 && streams > 0) {
            idleSinceNs = nowNs;
        }
        streams = Math.max(0, count);
        onlyExpendable = false;
        usedNs = nowNs;
    }

    void markExpendable() {
        onlyExpendable = true;
    }

    /** Returns whether closing this connection would interrupt nothing but expendable streams. */
    boolean mayYield() {
        return isIdle() || onlyExpendable;
    }

    /** Returns the time at which the connection was established or its streams last changed. */
    long usedNs() {
        return usedNs;
    }

    boolean isIdle() {
        return streams == 0;
    }

    long idleSinceNs() {
        return idleSinceNs;
    }

    @Override
    void onDeadline(Env<? super SwarmOutput> env) {
        connections.closeRedundant(this, env);
    }
}
