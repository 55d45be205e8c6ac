package dev.starling.peer.listen;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;

/** Changes the options of a running host, whose connections stay open. Its {@code ProtocolHost} implements this interface for one thread at a time. */
public interface LiveOptions {
    /** Replaces the bootstrap peers, and the number of connections below which they are dialed. */
    void setBootstrap(List<Multiaddr> addresses, int redialThreshold);

    /** Sets the security protocols of new connections. */
    void setSecurity(List<String> protocols);

    void setMdns(boolean enabled);

    /** Returns the listen addresses as they were requested, with wildcards and port 0. */
    List<Multiaddr> listeners();

    /** Binds and advertises an address, or throws like {@link dev.starling.peer.link.Transport#listen}. */
    void addListener(Multiaddr address);

    void removeListener(Multiaddr address);

    /** The protocol that controls the port mappings at the router. */
    interface PortMapping extends HostProtocol {
        /** Sets the lease, or ends the mappings if it is zero. Call this on the host's event loop. */
        void setLease(ProtocolHost host, Duration lease);
    }

    /** The protocol that knows the DHTs of a host. */
    interface Dhts extends HostProtocol {
        void leaveAll();
    }
}
