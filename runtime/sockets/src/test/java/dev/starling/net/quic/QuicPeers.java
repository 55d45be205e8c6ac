package dev.starling.net.quic;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.net.RealWorld;
import dev.starling.net.tcp.IoLoops;
import dev.starling.net.tcp.LinkOptions;
import dev.starling.net.tcp.SocketLinkDriver;
import dev.starling.net.udp.WorldClock;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.Listening;
import dev.starling.peer.link.Transport;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Peers with limits of their own for QUIC. */
final class QuicPeers implements AutoCloseable {
    final List<String> failures = new ArrayList<>();
    private final IoLoops loops;
    private final SocketLinkDriver links;
    private final RealWorld world = RealWorld.open(this::failed);
    private final Map<PeerId, QuicTransport> transports = new LinkedHashMap<>();
    private int opened;

    QuicPeers() {
        this(WorldClock.system());
    }

    QuicPeers(WorldClock clock) {
        loops = IoLoops.open(LinkOptions.DEFAULT.loops(1), clock, this::failed);
        links = loops.driver();
    }

    /** A protocol's transport is given addresses with peer ids, the world's without. */
    private record Placed(QuicTransport quic) implements Transport {
        private static Multiaddr place(Multiaddr address) {
            return address.withoutPeerId().orElse(address);
        }

        @Override
        public boolean dials(Multiaddr address) {
            return quic.dials(place(address)) || QuicTransport.isQuic(address);
        }

        @Override
        public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
            return quic.listen(address, acceptor);
        }

        @Override
        public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
            return quic.dial(place(address), connected, failure);
        }
    }

    private synchronized void failed(String text, Throwable cause) {
        failures.add(text + ": " + cause);
    }

    Peer peer(QuicOptions limits, Consumer<PeerOptions> options) {
        Identity identity = Identity.generate(new SplittableRandom(++opened));
        QuicTransport transport = QuicTransport.open(links, identity, limits);
        transports.put(identity.peerId(), transport);
        return world.peer(
                identity,
                all -> options.accept(all.srp(false).protocol(new HostProtocol() {
                    @Override
                    public List<Transport> transports(ProtocolHost host) {
                        return List.of(new Placed(transport));
                    }
                })));
    }

    Peer listening(QuicOptions limits) {
        return peer(limits, options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1"));
    }

    /** Returns the number of inbound handshakes that the peer refused or that failed. */
    long refused(Peer peer) {
        return transports.get(peer.peerId()).counters().get("quic-handshakes-refused");
    }

    long stalled(Peer peer) {
        return transports.get(peer.peerId()).counters().get("quic-streams-stalled");
    }

    static int port(Peer peer) {
        return peer.addresses().getFirst().endpoint().orElseThrow().port();
    }

    /** The peer's address behind a path. */
    static Multiaddr behind(LossyPath path, Peer peer) {
        return Multiaddr.parse("/ip4/127.0.0.1/udp/" + path.port() + "/quic-v1/p2p/" + peer.peerId());
    }

    @Override
    public void close() {
        world.close();
        transports.values().forEach(QuicTransport::close);
        links.close();
        loops.close();
    }
}
