package dev.starling.sample;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.Transport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Connects the peers of one process, at addresses such as {@code /memory/7}. A transport supplies only a byte stream;
 * the host adds authentication, encryption and multiplexing.
 */
final class MemoryTransport implements Transport {
    /** An address space. The peers that pass the same instance to {@code PeerOptions.protocol} can dial each other. */
    static final class Network implements HostProtocol {
        private final Map<Multiaddr, Listener> listeners = new ConcurrentHashMap<>();

        @Override
        public List<Transport> transports(ProtocolHost host) {
            return List.of(new MemoryTransport(listeners, host));
        }
    }

    private record Listener(LinkLoop loop, LinkAcceptor acceptor) {}

    private final Map<Multiaddr, Listener> listeners;
    private final ProtocolHost host;

    private MemoryTransport(Map<Multiaddr, Listener> listeners, ProtocolHost host) {
        this.listeners = listeners;
        this.host = host;
    }

    @Override
    public boolean dials(Multiaddr address) {
        return address.has(MultiaddrProtocol.MEMORY);
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        listeners.put(address, new Listener(host.eventLoop(), acceptor));
        return new Listening() {
            @Override
            public List<Multiaddr> addresses() {
                return List.of(address);
            }

            @Override
            public void close() {
                listeners.remove(address);
            }
        };
    }

    @Override
    public Dialing dial(Multiaddr target, LinkAcceptor connected, Dialing.Failure failure) {
        Multiaddr address = target.withoutPeerId().orElse(target);
        Listener listener = listeners.get(address);
        if (listener == null) {
            host.eventLoop().execute(() -> failure.failed("refused", "no peer listens on " + address));
        } else {
            MemoryLink.connect(address, host.eventLoop(), connected, listener.loop(), listener.acceptor());
        }
        return () -> {}; // The dial has completed, so there is nothing to cancel.
    }
}
