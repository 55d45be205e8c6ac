package dev.starling.net;

import dev.starling.core.IpAddress;
import dev.starling.discovery.DnsaddrOutput;
import dev.starling.discovery.MdnsEvent;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.net.http.ProxySettings;
import dev.starling.net.quic.QuicTransport;
import dev.starling.net.socket.InterfaceAddresses;
import dev.starling.net.tcp.SocketLinkDriver;
import dev.starling.net.websocket.WebSocketTextLink;
import dev.starling.peer.PeerException;
import dev.starling.peer.flow.HeapBudgets;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.Listening;
import dev.starling.peer.link.LocalDiscovery;
import dev.starling.peer.link.Resolving;
import dev.starling.peer.link.TextLink;
import dev.starling.peer.link.Transport;
import dev.starling.peer.link.WebQuestion;
import dev.starling.peer.listen.OnDemandListener;
import dev.starling.peer.names.TxtRecords;
import dev.starling.peer.names.TxtResolver;
import dev.starling.peer.proxy.ProxyDialer;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All transports of a peer in the real world: TCP, WebSocket and QUIC. QUIC is loaded only for its first use. If it
 * is not available on this machine, that is logged once and the peer continues without it.
 */
final class RealLinkDriver implements LinkDriver, TxtResolver, ProxyDialer, OnDemandListener, HeapBudgets.Source {
    private final SocketLinkDriver sockets;
    private final Identity identity;
    private final int inboundStreams;
    private final AtomicBoolean quicReported = new AtomicBoolean();
    private @Nullable QuicTransport quic;
    private @Nullable PeerException quicFailure;
    private boolean closed;

    RealLinkDriver(SocketLinkDriver sockets, Identity identity, int inboundStreams) {
        this.inboundStreams = inboundStreams;
        this.sockets = sockets;
        this.identity = identity;
    }

    /**
     * Returns the QUIC transport, and opens it on first use.
     *
     * @throws PeerException with {@code UNSUPPORTED} and the missing requirement, or with {@code CLOSED}
     */
    private synchronized QuicTransport quic() {
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the local peer is closed; open another with World.peer");
        }
        if (quicFailure != null) {
            throw quicFailure;
        }
        QuicTransport made = quic;
        if (made == null) {
            try {
                made = QuicTransport.open(sockets, identity, inboundStreams);
            } catch (PeerException missing) {
                quicFailure = missing;
                throw missing;
            }
            quic = made;
        }
        return made;
    }

    private synchronized @Nullable QuicTransport lastQuic() {
        closed = true;
        return quic;
    }

    private synchronized @Nullable QuicTransport madeQuic() {
        return quic;
    }

    @Override
    public HeapBudgets budgets() {
        return HeapBudgets.PROCESS;
    }

    @Deprecated
    @Override
    public LinkLoop home() {
        return sockets.hostLoop();
    }

    @Override
    public boolean dials(Multiaddr address) {
        if (!QuicTransport.isQuic(address)) {
            return sockets.dials(address);
        }
        try {
            return quic().dials(address);
        } catch (PeerException missing) {
            if (missing.code() == PeerException.Code.UNSUPPORTED && !quicReported.getAndSet(true)) {
                inform("QUIC addresses are left out: " + missing.getMessage());
            }
            return false;
        }
    }

    @Override
    public void prepare(Multiaddr address) {
        if (QuicTransport.isQuic(address)) {
            quic().prepare(address);
        }
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        return QuicTransport.isQuic(address) ? quic().listen(address, acceptor) : sockets.listen(address, acceptor);
    }

    @Override
    public Listening listenOnDemand(Multiaddr address, LinkAcceptor acceptor) {
        if (!QuicTransport.isQuic(address)) {
            return sockets.listen(address, acceptor);
        }
        // The caller reports it if there is no QUIC.
        quicReported.set(true);
        return quic().listenOnDemand(address, acceptor);
    }

    @Override
    public boolean hasIpv6() {
        return InterfaceAddresses.own().stream().anyMatch(ip -> !ip.v4());
    }

    @Override
    public void inform(String message) {
        log().log(System.Logger.Level.INFO, message);
    }

    /** One of a transport's dial methods. */
    private interface DialMethod {
        Dialing begin(Transport through, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure);
    }

    private Dialing begin(DialMethod method, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        try {
            return method.begin(QuicTransport.isQuic(address) ? quic() : sockets, address, connected, failure);
        } catch (PeerException missing) {
            hostLoop()
                    .execute(() -> failure.failed(
                            "unsupported", "cannot connect to " + address + ": " + missing.getMessage()));
            return () -> {};
        }
    }

    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return begin(Transport::dial, address, connected, failure);
    }

    @Override
    public Dialing dialFromOwnPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return begin(Transport::dialFromOwnPort, address, connected, failure);
    }

    @Override
    public Dialing dialFromPort(int port, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return begin(
                (through, to, links, why) -> through.dialFromPort(port, to, links, why), address, connected, failure);
    }

    @Override
    public Dialing dialFromAddress(IpAddress own, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return begin(
                (through, to, links, why) -> through.dialFromAddress(own, to, links, why), address, connected, failure);
    }

    @Override
    public Dialing meet(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return begin(Transport::meet, address, connected, failure);
    }

    @Override
    public Dialing dialFromAnyPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return begin(Transport::dialFromAnyPort, address, connected, failure);
    }

    @Override
    public Dialing dialUnnamed(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return begin(Transport::dialUnnamed, address, connected, failure);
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
    public Optional<Dialing> dialThroughProxy(
            String host, int port, Predicate<IpAddress> allowed, LinkAcceptor connected, Dialing.Failure failure) {
        return sockets.dialThroughProxy(new ProxySettings(System.getenv()), host, port, allowed, connected, failure);
    }

    @Deprecated
    @Override
    public TextLink converse(URI server, TextLink.Handler handler) {
        return WebSocketTextLink.open(server, handler);
    }

    @Override
    public byte[] fetch(WebQuestion question) {
        return sockets.fetch(question);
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
            all.putAll(made.counters());
        }
        return all;
    }

    @Override
    public void close() {
        QuicTransport made = lastQuic();
        if (made != null) {
            made.close();
        }
        sockets.close();
    }

    /** Returns the logger. It is looked up only when needed, because that adds 8 ms to the start. */
    private static System.Logger log() {
        return System.getLogger("dev.starling.net");
    }
}
