package dev.starling.internal.host.liveness;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.liveness.Need;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import java.time.Duration;
import java.util.List;

/** A feature's statement that it needs a peer. It has no effect until it gets an urgency. Use it on the host's event loop. */
public final class Claim {
    public enum Urgency {
        NONE,
        /** The dials may back off. */
        NORMAL,
        /** An application is waiting. */
        URGENT
    }

    /** The feature's side of a claim. */
    public interface Holder {
        /** Returns addresses of the peer that the host may not know. */
        default List<Multiaddr> knownAddresses() {
            return List.of();
        }

        default Duration searchTimeout() {
            return Duration.ofSeconds(15);
        }

        default void onSearchFailed(PeerException cause) {}

        /** Called when a connection to the peer has opened or closed, or has a new verdict or rank. */
        default void onChange() {}

        /** Called when a connection to the peer has failed while another remains. The peer may still use the failed one. */
        default void onConnectionFailed() {}
    }

    final PeerMonitor monitor;
    final Need need;
    final Holder holder;
    Urgency urgency = Urgency.NONE;

    Claim(PeerMonitor monitor, Need need, Holder holder) {
        this.monitor = monitor;
        this.need = need;
        this.holder = holder;
        monitor.claims.add(this);
    }

    public void set(Urgency value) {
        if (urgency != value) {
            urgency = value;
            monitor.submit(null);
        }
    }

    /** Returns the connections to the peer that are open and not silent, oldest first. */
    public List<HostConnection> usable() {
        return monitor.usable();
    }

    /** Returns the rank of a connection. The host prefers a lower one: direct connections, then relayed ones, then superseded ones. */
    public int rank(HostConnection connection) {
        MonitoredConnection known = monitor.connections.get(connection.number());
        return (known != null && known.superseded ? 2 : 0) + (connection.relayed() ? 1 : 0);
    }

    public void close() {
        monitor.claims.remove(this);
        monitor.submit(null);
    }
}
