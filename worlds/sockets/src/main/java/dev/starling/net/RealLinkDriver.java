package dev.starling.net;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.flow.ListenIp;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.LocalDiscovery;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.host.platform.Variables;
import dev.starling.internal.host.quic.QuicAddress;
import dev.starling.internal.host.quic.QuicTransport;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.ConnectionTransport;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.http.ProxySettings;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.libp2p.discovery.MdnsEvent;
import dev.starling.internal.sockets.quic.QuicSwitch;
import dev.starling.internal.sockets.quic.SocketEnvironment;
import dev.starling.internal.sockets.tcp.SocketLinkDriver;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All transports of a peer in the real world: TCP, WebSocket and QUIC. QUIC is created on first use.
 */
final class RealLinkDriver implements LinkDriver {
    private final SocketLinkDriver sockets;
    private final Identity identity;
    private final int inboundStreams;
    private final ListenIp listenIp;
    private final AtomicBoolean quicReported = new AtomicBoolean();
    private @Nullable QuicTransport quic;
    private Runnable closeQuic = () -> {};
    private boolean closed;

    RealLinkDriver(SocketLinkDriver sockets, Identity identity, int inboundStreams, List<Multiaddr> listenAddresses) {
        listenIp = new ListenIp(listenAddresses, SocketEnvironment::canReach);
        this.inboundStreams = inboundStreams;
        this.sockets = sockets;
        this.identity = identity;
    }

    /**
     * Returns the QUIC transport, and opens it on first use.
     *
     * @throws PeerException with {@code CLOSED}, or with {@code UNSUPPORTED} if QUIC is turned off
     */
    private synchronized QuicTransport quic() {
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the local peer is closed; open another with World.peer");
        }
        if (quic == null) {
            QuicSwitch.require();
            SocketEnvironment environment = new SocketEnvironment(sockets, listenIp);
            QuicTransport created = new QuicTransport(
                    environment,
                    identity,
                    QuicTransport.config(inboundStreams)
                            .handshakes(QuicTransport.handshakeLimits(budgets().heapBytes())),
                    budgets());
            closeQuic = () -> environment.close(created);
            quic = created;
        }
        return quic;
    }

    private synchronized Runnable markClosed() {
        closed = true;
        return closeQuic;
    }

    private synchronized @Nullable QuicTransport madeQuic() {
        return quic;
    }

    @Override
    public ListenIp listenIp() {
        return listenIp;
    }

    @Override
    public HeapBudgets budgets() {
        return HeapBudgets.PROCESS;
    }

    @Override
    public LinkLoop hostLoop() {
        return sockets.hostLoop();
    }

    @Override
    public List<ConnectionTransport> connectionTransports() {
        return List.of(new LazyQuic());
    }

    @Override
    public boolean dials(Multiaddr address) {
        return sockets.dials(address);
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        return sockets.listen(address, acceptor);
    }

    @Override
    public boolean hasIpv6() {
        return sockets.hasIpv6();
    }

    @Override
    public void inform(String message) {
        sockets.inform(message);
    }

    @Override
    public Dialing dial(Multiaddr address, DialMode mode, LinkAcceptor connected, Dialing.Failure failure) {
        return sockets.dial(address, mode, connected, failure);
    }

    @Override
    public Resolving resolveTxt(String name, Consumer<TxtRecords> response) {
        return sockets.resolveTxt(name, response);
    }

    @Override
    public Resolving resolve(Multiaddr address, Consumer<? super DnsaddrOutput.Done> answer) {
        return sockets.resolve(address, answer);
    }

    @Override
    public Resolving resolve(
            Multiaddr address, Consumer<List<Multiaddr>> early, Consumer<? super DnsaddrOutput.Done> answer) {
        return sockets.resolve(address, early, answer);
    }

    @Override
    public boolean hasProxyFor(String host, int port) {
        return SocketLinkDriver.hasProxyFor(new ProxySettings(Variables.ofProcess()), host, port);
    }

    @Override
    public Optional<Dialing> dialThroughProxy(
            String host, int port, Predicate<IpAddress> allowed, LinkAcceptor connected, Dialing.Failure failure) {
        return sockets.dialThroughProxy(
                new ProxySettings(Variables.ofProcess()), host, port, allowed, connected, failure);
    }

    @Override
    public TextLink openWebSocket(URI server, TextLink.Handler handler) {
        return sockets.openWebSocket(server, handler);
    }

    @Override
    public byte[] fetch(WebQuestion question, Duration timeout) {
        return sockets.fetch(question, timeout);
    }

    @Override
    public LocalDiscovery discover(PeerId self, Consumer<? super MdnsEvent> events) {
        return sockets.discover(self, events);
    }

    @Override
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = sockets.counters();
        QuicTransport made = madeQuic();
        if (made != null) {
            made.addCountersTo(all);
        }
        return all;
    }

    @Override
    public void close() {
        markClosed().run();
        sockets.close();
    }

    /** Opens the QUIC transport on first use, so that a peer without QUIC addresses does not load it. */
    private final class LazyQuic implements ConnectionTransport {
        @Override
        public boolean handles(Multiaddr address) {
            return QuicAddress.of(address).isPresent();
        }

        @Override
        public boolean canDial(Multiaddr address) {
            if (!QuicSwitch.isOn() && !quicReported.getAndSet(true)) {
                inform("QUIC addresses are left out: " + QuicSwitch.reason());
            }
            return QuicSwitch.isOn() && QuicAddress.of(address).orElseThrow().canBeDialed();
        }

        @Override
        public void prepare(Multiaddr address) {
            quic().prepare(address);
        }

        @Override
        public Listening listen(Multiaddr address, ConnectionAcceptor acceptor) {
            // The caller reports it if QUIC is turned off.
            quicReported.set(true);
            return quic().listen(address, acceptor);
        }

        @Override
        public Dialing dial(Multiaddr address, DialMode mode, ConnectionAcceptor connected, Dialing.Failure failure) {
            try {
                return quic().dial(address, mode, connected, failure);
            } catch (PeerException missing) {
                hostLoop()
                        .execute(() -> failure.failed(
                                "unsupported", "cannot connect to " + address + ": " + missing.getMessage()));
                return () -> {};
            }
        }
    }
}
