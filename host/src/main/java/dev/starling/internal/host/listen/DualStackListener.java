package dev.starling.internal.host.listen;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Listening;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** A plain TCP server's listener. At {@code 0.0.0.0}, it also accepts IPv6 at the same port if the machine allows that. */
public final class DualStackListener implements Listening {
    private final Endpoint requested;
    private final List<Listening> listeners = new ArrayList<>(2);

    private DualStackListener(Endpoint requested) {
        this.requested = requested;
    }

    /**
     * Binds an address that has an IP address and a port.
     *
     * @param listen binds one address
     * @throws PeerException if the given address cannot be bound
     */
    public static DualStackListener open(Multiaddr address, Function<Multiaddr, Listening> listen) {
        Listening first = listen.apply(address);
        int port = first.addresses().getFirst().endpoint().orElseThrow().port();
        Endpoint wanted = address.endpoint().orElseThrow();
        DualStackListener all = new DualStackListener(new Endpoint(wanted.ip(), port));
        all.listeners.add(first);
        if (wanted.ip().equals(IpAddress.ANY) && address.equals(Multiaddr.of(wanted, "tcp"))) {
            try {
                all.listeners.add(listen.apply(Multiaddr.of(new Endpoint(DualStack.ANY_IPV6, port), "tcp")));
            } catch (PeerException noIpv6) {
                // The addresses show that the server has only IPv4.
            }
        }
        return all;
    }

    /** Returns the local address for a UDP socket that serves the same port and the same families. */
    public Endpoint udpEndpoint() {
        return listeners.size() > 1 ? new Endpoint(DualStack.ANY_IPV6, requested.port()) : requested;
    }

    /** Returns the IPv4 addresses before those of IPv6. */
    @Override
    public List<Multiaddr> addresses() {
        return listeners.stream().flatMap(one -> one.addresses().stream()).toList();
    }

    @Override
    public boolean changes() {
        return listeners.getFirst().changes();
    }

    @Override
    public void close() {
        listeners.forEach(Listening::close);
    }
}
