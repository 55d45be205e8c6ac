package dev.starling.sample;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.Listening;
import dev.starling.peer.link.Transport;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Connections within one process, at addresses such as {@code /memory/7}: a transport that no world knows. Those in one hallway meet.
 */
public final class Hallway {
    /** Somebody who has opened his door. */
    private record Door(ProtocolHost host, LinkAcceptor acceptor) {}

    private final Map<Multiaddr, Door> doors = new ConcurrentHashMap<>();
    /** Whether links bring their own security and streams, as those of QUIC do. */
    private final boolean secured;

    Hallway(boolean secured) {
        this.secured = secured;
    }

    /** What a peer is opened with. */
    HostProtocol entrance() {
        return new HostProtocol() {
            @Override
            public List<Transport> transports(ProtocolHost host) {
                return List.of(new Way(host));
            }
        };
    }

    private final class Way implements Transport {
        private final ProtocolHost host;

        Way(ProtocolHost host) {
            this.host = host;
        }

        @Override
        public boolean dials(Multiaddr address) {
            return address.has(MultiaddrProtocol.MEMORY);
        }

        @Override
        public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
            doors.put(address, new Door(host, acceptor));
            return new Listening() {
                @Override
                public List<Multiaddr> addresses() {
                    return List.of(address);
                }

                @Override
                public void close() {
                    doors.remove(address);
                }
            };
        }

        @Override
        public Dialing dial(Multiaddr whom, LinkAcceptor connected, Dialing.Failure failure) {
            Multiaddr address = whom.withoutPeerId().orElse(whom);
            Door door = doors.get(address);
            if (door == null) {
                host.eventLoop().execute(() -> failure.failed("refused", "nobody is at " + address));
                return () -> {};
            }
            HallwayLink here = link(host, address, door.host());
            HallwayLink there = link(door.host(), address, host);
            here.meets(there);
            there.meets(here);
            there.loop().execute(() -> there.serves(door.acceptor().accepted(there)));
            here.loop().execute(() -> here.serves(connected.accepted(here)));
            return () -> {};
        }

        private HallwayLink link(ProtocolHost own, Multiaddr address, ProtocolHost other) {
            return secured
                    ? new HallwayLink.Secured(own.eventLoop(), address, other.identity())
                    : new HallwayLink(own.eventLoop(), address);
        }
    }
}
