package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.quic.QuicTransport;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.sockets.tcp.IoLoops;
import dev.starling.internal.sockets.tcp.LinkOptions;
import dev.starling.internal.sockets.tcp.SocketLinkDriver;
import dev.starling.internal.sockets.udp.WorldClock;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.Transport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Real peers whose QUIC transports use a chosen kind of socket and a chosen clock. Closing fails if a bug was reported. */
final class QuicPeers implements AutoCloseable {
    final SocketEnvironment environment;

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final RealWorld world = RealWorld.open(this::failed);
    private final Map<PeerId, QuicTransport> transports = new HashMap<>();
    private final IoLoops loops;
    private final SocketLinkDriver links;

    QuicPeers(boolean epoll, WorldClock clock) {
        loops = IoLoops.open(LinkOptions.DEFAULT.loops(1).epoll(epoll), clock, this::failed);
        links = loops.driver();
        environment = new SocketEnvironment(links);
    }

    private void failed(String text, Throwable cause) {
        failures.add(text + ": " + cause);
    }

    Peer peer() {
        return peer(options -> {});
    }

    private Peer peer(Consumer<PeerOptions> options) {
        Identity identity = world.newIdentity();
        QuicTransport transport =
                new QuicTransport(environment, identity, QuicTransport.config(256), HeapBudgets.PROCESS);
        transports.put(identity.peerId(), transport);
        return world.peer(
                identity,
                all -> options.accept(all.srp(false).protocol(new HostProtocol() {
                    @Override
                    public List<Transport> transports(ProtocolHost host) {
                        InternalHost.of(host).addTransport(transport);
                        return List.of();
                    }
                })));
    }

    Peer listening(String ip) {
        return peer(options -> options.listen(ip + "/udp/0/quic-v1"));
    }

    QuicTransport transport(Peer peer) {
        return transports.get(peer.peerId());
    }

    long counter(Peer peer, String name) {
        Map<String, Long> counters = new HashMap<>();
        transport(peer).addCountersTo(counters);
        return counters.getOrDefault(name, 0L);
    }

    /** Removes and returns the bugs that were reported. */
    List<String> takeFailures() {
        List<String> taken = List.copyOf(failures);
        failures.removeAll(taken);
        return taken;
    }

    static int port(Peer peer) {
        return peer.addresses().getFirst().endpoint().orElseThrow().port();
    }

    static Multiaddr behind(LossyPath path, Peer peer) {
        return Multiaddr.parse("/ip4/127.0.0.1/udp/" + path.port() + "/quic-v1/p2p/" + peer.peerId());
    }

    @Override
    public void close() {
        world.close();
        transports.values().forEach(environment::close);
        links.close();
        loops.close();
        assertThat(failures).isEmpty();
    }
}
