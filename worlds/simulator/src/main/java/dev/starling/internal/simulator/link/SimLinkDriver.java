package dev.starling.internal.simulator.link;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.faults.StreamFaults;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.LocalDiscovery;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.host.listen.VirtualHost;
import dev.starling.internal.host.mdns.MdnsDiscovery;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.ConnectionTransport;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.libp2p.discovery.MdnsConfig;
import dev.starling.internal.libp2p.discovery.MdnsEvent;
import dev.starling.internal.simulator.step.Step;
import dev.starling.internal.simulator.tcp.TcpStack;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.internal.simulator.time.VirtualTime;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.TextServer;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The link driver of one simulated node. */
public final class SimLinkDriver implements LinkDriver, VirtualHost {
    private static final int LOOPS = 3;
    private static final int MDNS_PORT = 5353;

    private final LinkEnvironment environment;
    private final VirtualTime time;
    private final TcpStack tcp;
    private final SimLinkLoop loop;
    /** The event loops that links use in rotation, or an empty list if they share the host's loop. */
    private final List<SimLinkLoop> loops = new ArrayList<>(0);

    private int links;
    private int lags;
    private final HeapBudgets budgets = new HeapBudgets(HeapBudgets.SIMULATED_HEAP_BYTES);
    private final LinkCounters counts = new LinkCounters();
    private final Set<SimListener> listening = new LinkedHashSet<>(2);
    private final Set<SimDial> dialing = new LinkedHashSet<>(2);
    private LinkEnvironment.@Nullable Datagrams discovery;
    private @Nullable SimQuic quic;
    private boolean closed;

    public SimLinkDriver(LinkEnvironment environment) {
        this.environment = environment;
        time = environment.time();
        tcp = environment.tcp();
        loop = new SimLinkLoop(time, environment.process(), environment.random("links", environment.number()));
        if (environment.loopLagNs() > 0) {
            loop.setLag(lag());
            loops.add(loop);
            for (int i = 1; i < LOOPS; i++) {
                SimLinkLoop next = new SimLinkLoop(
                        time, environment.process(), environment.random("links of loop " + i, environment.number()));
                next.setLag(lag());
                loops.add(next);
            }
        }
    }

    private LongSupplier lag() {
        long mostNs = environment.loopLagNs();
        SplittableRandom random = environment.random("loop lag " + lags++, environment.number());
        return () -> {
            double u2 = square(random.nextDouble());
            return (long) (mostNs * square(square(u2)));
        };
    }

    private static double square(double of) {
        return of * of;
    }

    public SimLinkLoop loopOfLink() {
        return loops.isEmpty() ? loop : loops.get(links++ % LOOPS);
    }

    /** Adds the QUIC transport. */
    public void enableQuic(Identity identity, int inboundStreams) {
        if (quic == null) {
            SimLinkLoop own = loops.isEmpty() ? loop : loops.get(environment.number() % LOOPS);
            quic = new SimQuic(environment, loop, own, identity, inboundStreams);
        }
    }

    @Override
    public List<ConnectionTransport> connectionTransports() {
        return quic == null ? List.of() : List.of(new Stepping(quic.transport));
    }

    /** Makes each dial of a transport a step, which a simulation can fail. */
    private final class Stepping implements ConnectionTransport {
        private final ConnectionTransport transport;

        Stepping(ConnectionTransport transport) {
            this.transport = transport;
        }

        @Override
        public boolean handles(Multiaddr address) {
            return transport.handles(address);
        }

        @Override
        public Listening listen(Multiaddr address, ConnectionAcceptor acceptor) {
            return transport.listen(address, acceptor);
        }

        @Override
        public Dialing dial(Multiaddr address, DialMode mode, ConnectionAcceptor connected, Dialing.Failure failure) {
            Multiaddr location = address.withoutPeerId().orElse(address);
            return mode != DialMode.Kind.ACCEPT_HOLE_PUNCH && stepFails(location)
                    ? failDial(location, failure)
                    : transport.dial(address, mode, connected, failure);
        }
    }

    TcpStack tcp() {
        return tcp;
    }

    /**
     * Returns the local port for a dial. Behind a NAT it is the listening port, so that remote peers observe an address
     * that may be reachable. A public host uses any port (0), because two simultaneous dials would otherwise merge into
     * one connection with two initiators.
     */
    private int portTowards(TransportAddress to) {
        IpAddress ip = to.endpoint().ip();
        if (to.webSocket()
                || ip.isLoopback()
                || ip.isPrivate()
                || !environment.ip().isPrivate()) {
            return 0;
        }
        return ownPort(to);
    }

    /**
     * Returns the first listening port of the transport, as the real world does, because that is the one that others
     * have observed.
     */
    private int ownPort(TransportAddress to) {
        return listening.stream()
                .mapToInt(one -> one.port(to.kind()))
                .filter(port -> port != 0)
                .findFirst()
                .orElse(0);
    }

    /** Runs a callback in this driver's process, as soon as its host is awake. */
    void inProcess(Runnable callback) {
        loop.run(callback);
    }

    public LinkCounters counts() {
        return counts;
    }

    @Override
    public void inspectHost(Runnable reader) {
        loop.inspect(reader);
    }

    @Override
    public LinkLoop hostLoop() {
        return loop;
    }

    @Override
    public TextLink openWebSocket(URI server, TextLink.Handler handler) {
        return environment.texts().converse(this, server, handler);
    }

    @Override
    public IpAddress ip() {
        return environment.ip();
    }

    @Override
    public Listening listenForText(Endpoint local, Function<IpAddress, TextServer> server) {
        environment.texts().addHosted();
        return listen(
                new TransportAddress(local, TransportAddress.Kind.WEB_SOCKET).multiaddr(),
                link -> SimTextConnection.serve(link, server));
    }

    @Override
    public boolean isSimulated() {
        return true;
    }

    @Override
    public Optional<StreamFaults> streamFaults() {
        SimProcess process = environment.process();
        return process == null || process.listener() == null
                ? Optional.empty()
                : Optional.of((step, protocol) -> process.report(stepOf(step), protocol));
    }

    private static Step stepOf(StreamFaults.StreamStep step) {
        return switch (step) {
            case OPEN -> Step.OPEN;
            case HANDLER -> Step.HANDLER;
            case MESSAGE -> Step.MESSAGE;
        };
    }

    @Override
    public HeapBudgets budgets() {
        return budgets;
    }

    @Override
    public byte[] fetch(WebQuestion request, Duration timeout) {
        throw new PeerException(
                PeerException.Code.UNSUPPORTED,
                "this world does not support HTTP requests; use RealWorld for this operation");
    }

    @Override
    public boolean hasIpv6() {
        return false;
    }

    @Override
    public void inform(String message) {
        System.getLogger("dev.starling.sim").log(System.Logger.Level.INFO, message);
    }

    @Override
    public boolean dials(Multiaddr address) {
        return TransportAddress.of(address).isPresent();
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        if (closed) {
            throw new PeerException(PeerException.Code.CLOSED, "the local peer is closed; cannot listen on " + address);
        }
        TransportAddress wanted = TransportAddress.of(address)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.BAD_ADDRESS,
                        "cannot listen on " + address
                                + ": expected /ip4/…/tcp/PORT with or without /ws, or /ip4/…/udp/PORT/quic-v1"));
        IpAddress ip = wanted.endpoint().ip();
        boolean all = ip.isWildcard() || ip.equals(IpAddress.parse("::"));
        if (!all && !ip.isLoopback() && !ip.equals(environment.ip())) {
            throw cannotBind(
                    address, "the host's address is " + environment.ip() + "; listen on that address or on 0.0.0.0");
        }
        SimListener made = new SimListener(this, acceptor, tcp, wanted.kind());
        int port = tcp.listen(all ? null : ip, wanted.endpoint().port(), made);
        if (port < 0) {
            throw cannotBind(address, "the port is taken; use another port, or 0 for any free port");
        }
        made.bound(new Endpoint(all ? environment.ip() : ip, port));
        listening.add(made);
        return made;
    }

    private static PeerException cannotBind(Multiaddr address, String reason) {
        return new PeerException(PeerException.Code.CANNOT_BIND, "cannot listen on " + address + ": " + reason);
    }

    @Override
    public Dialing dial(Multiaddr address, DialMode mode, LinkAcceptor connected, Dialing.Failure failure) {
        if (stepFails(address)) {
            return failDial(address, failure);
        }
        SimDial attempt = new SimDial(this, address, connected, failure, to -> localPort(mode, to));
        dialing.add(attempt);
        time.soon(() -> attempt.begin(closed, TransportAddress.of(address).orElse(null)));
        return attempt;
    }

    private int localPort(DialMode mode, TransportAddress to) {
        return switch (mode) {
            case DialMode.Kind.FROM_LISTEN_PORT, DialMode.Kind.ACCEPT_HOLE_PUNCH -> to.webSocket() ? 0 : ownPort(to);
            case DialMode.Kind.FROM_ANY_PORT, DialMode.Kind.ANONYMOUS -> 0;
            case DialMode.FromPort(int port) -> port;
            case DialMode.Kind.USUAL, DialMode.Kind.UNTRUSTED -> portTowards(to);
            case DialMode.FromAddress unused -> portTowards(to);
        };
    }

    /** Reports a dial as a step, and returns whether the simulation fails it. */
    private boolean stepFails(Multiaddr address) {
        SimProcess process = environment.process();
        return process != null && process.listener() != null && process.fails(Step.DIAL, address.toString());
    }

    /** Returns a dial that finds no route. */
    private Dialing failDial(Multiaddr address, Dialing.Failure failure) {
        SimDial attempt = new SimDial(this, address, SimLinkDriver::neverConnects, failure, to -> 0);
        dialing.add(attempt);
        time.soon(() -> attempt.failed(CloseCode.UNREACHABLE.code));
        return attempt;
    }

    private static LinkHandler neverConnects(Link link) {
        throw new IllegalStateException("a failed dial has connected to " + link.remoteAddress());
    }

    @Override
    public Resolving resolveTxt(String name, Consumer<TxtRecords> response) {
        return environment.resolveTxt(name, loop, response);
    }

    @Override
    public Resolving resolve(Multiaddr address, Consumer<? super DnsaddrOutput.Done> answer) {
        return resolve(address, found -> {}, answer);
    }

    @Override
    public Resolving resolve(
            Multiaddr address, Consumer<List<Multiaddr>> early, Consumer<? super DnsaddrOutput.Done> answer) {
        return environment.resolve(address, loop, early, answer);
    }

    @Override
    public LocalDiscovery discover(PeerId self, Consumer<? super MdnsEvent> events) {
        LinkEnvironment.Datagrams datagrams = environment.datagrams();
        discovery = datagrams;
        return MdnsDiscovery.open(
                datagrams,
                self,
                MdnsConfig.DEFAULT,
                MDNS_PORT,
                event -> loop.execute(() -> events.accept(event)),
                warning -> {});
    }

    public void forget(SimDial attempt) {
        dialing.remove(attempt);
    }

    public void forget(SimListener listener) {
        listening.remove(listener);
    }

    /** Records that a link has closed, before its handler is notified. */
    public void linkClosed(boolean served, String code) {
        if (served) {
            counts.closed(code);
        }
        environment.linkClosed();
    }

    @Override
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = counts.counters(listening.size(), dialing.size());
        if (quic != null) {
            quic.transport.addCountersTo(all);
        }
        return all;
    }

    @Override
    public void close() {
        LinkEnvironment.Datagrams begun = discovery;
        if (begun != null) {
            time.now(begun::close);
        }
        end(false);
    }

    /** Stops without notifying remote peers. */
    public void crash() {
        LinkEnvironment.Datagrams begun = discovery;
        if (begun != null) {
            begun.kill();
        }
        end(true);
    }

    private void end(boolean crashed) {
        if (closed) {
            return;
        }
        closed = true;
        tcp.close(this, !crashed);
        if (quic != null) {
            quic.close(crashed);
        }
        listening.clear();
        time.now(() -> {
            List.copyOf(dialing).forEach(attempt -> attempt.failed("closed"));
            loop.close();
            loops.forEach(SimLinkLoop::close);
        });
    }
}
