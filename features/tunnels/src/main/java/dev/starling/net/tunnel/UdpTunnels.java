package dev.starling.net.tunnel;

import dev.starling.datagram.Datagram;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The datagram socket that all UDP tunnels of one peer share. It is bound when the first one starts. This class is thread-safe. */
final class UdpTunnels {
    static final String PROTOCOL = "/starling/tunnel-udp/1.0.0";

    /** Programs that use UDP have timeouts of their own, and a DNS client would rather have a slow response than none. */
    static final Duration MAX_DELAY = Duration.ofSeconds(2);

    /** The lifetime of an unused session, which is the minimum for a NAT's mapping (RFC 4787 §4.3). */
    private static final Duration SESSION_TIMEOUT = Duration.ofMinutes(2);

    private static final int REFRESHES_PER_TIMEOUT = 12;

    /** The sessions of one caller with one service. A further one replaces the least recently used. */
    static final int SESSIONS_PER_CALLER = 512;

    /** The size of a buffer that holds any UDP payload. */
    static final int BUFFER_BYTES = 1 << 16;

    /** The longest wait before late datagrams are reported, if no further datagram arrives. */
    private static final Duration LATE_CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final String LATE = "datagrams were dropped because they were late; the path is down or overloaded,"
            + " for example by a download through the same relay";

    final ProtocolHost host;

    private final Peer peer;
    private final AccessServer access;
    private final Map<String, UdpTarget> targets = new ConcurrentHashMap<>();
    private final List<UdpForwarder> forwarders = new CopyOnWriteArrayList<>();
    /** The peers with late datagrams. The receiving thread reports them, because listeners must not run on an event loop. */
    private final Set<PeerId> latePeers = ConcurrentHashMap.newKeySet();

    private final AtomicInteger sessionIds = new AtomicInteger();
    private volatile @Nullable PeerDatagramSocket socket;
    private volatile UdpSockets sockets = new SystemUdpSockets();
    private volatile long sessionTimeoutNs = SESSION_TIMEOUT.toNanos();

    UdpTunnels(Peer peer, AccessServer access) {
        this.peer = peer;
        this.access = access;
        host = ProtocolHost.of(peer);
    }

    void add(String name, UdpTarget target) {
        bind();
        targets.put(name, target);
    }

    void remove(String name, UdpTarget target) {
        targets.remove(name, target);
    }

    void add(UdpForwarder forwarder) {
        bind();
        forwarders.add(forwarder);
    }

    void remove(UdpForwarder forwarder) {
        forwarders.remove(forwarder);
    }

    private synchronized void bind() {
        if (socket == null) {
            PeerDatagramSocket bound = PeerDatagramSocket.bind(peer, PROTOCOL, MAX_DELAY)
                    .allow(this::isKnown)
                    .onLate(latePeers::add);
            // A caller that restarts under the same identity must not receive the responses for its earlier sessions.
            sessionIds.set((int) host.eventLoop().epochMs() << 10);
            socket = bound;
            host.spawn("udp tunnels", () -> receive(bound));
        }
    }

    private boolean isKnown(PeerId remote) {
        return access.hasAdmitted(remote) || forwarders.stream().anyMatch(forwarder -> forwarder.leadsTo(remote));
    }

    int nextSession() {
        return sessionIds.incrementAndGet();
    }

    long nowNs() {
        return host.eventLoop().nowNs();
    }

    long sessionTimeoutNs() {
        return sessionTimeoutNs;
    }

    UdpSockets sockets() {
        return sockets;
    }

    /** Lets a test replace the local sockets, before the first tunnel starts. */
    void setSockets(UdpSockets value) {
        sockets = value;
    }

    /** Lets a test shorten the lifetime of unused sessions. */
    void setSessionTimeout(Duration timeout) {
        sessionTimeoutNs = timeout.toNanos();
    }

    /** Returns the interval between the keep-alives of a session, and between the searches for expired sessions. */
    long refreshIntervalNs() {
        return sessionTimeoutNs / REFRESHES_PER_TIMEOUT;
    }

    void countDrop(String reason) {
        host.incrementCounter("tunnel-udp-dropped-" + reason);
    }

    /** Sends a packet without blocking, and returns false if it was dropped. */
    boolean send(PeerId to, byte[] packet) {
        PeerDatagramSocket bound = socket;
        try {
            if (bound != null) {
                bound.send(to, packet);
                return true;
            }
        } catch (PeerException e) {
            countDrop(e.code() == PeerException.Code.TOO_LARGE ? "too-large" : "unsent");
        }
        return false;
    }

    /** Sends a packet without a payload. */
    void signal(PeerId to, UdpPacket.Type type, int session) {
        send(to, UdpPacket.empty(type, session).encode());
    }

    private void receive(PeerDatagramSocket from) {
        while (true) {
            Optional<Datagram> next;
            try {
                next = from.receive(LATE_CHECK_INTERVAL);
            } catch (PeerException peerClosed) {
                return;
            }
            next.ifPresent(datagram -> runGuarded(() -> UdpPacket.decode(datagram.payload())
                    .ifPresentOrElse(packet -> dispatch(datagram.sender(), packet), () -> countDrop("malformed"))));
            for (PeerId remote : List.copyOf(latePeers)) {
                latePeers.remove(remote);
                runGuarded(() -> reportLate(remote));
            }
        }
    }

    /** All tunnels with one peer share a flow, so each of them is told. */
    private void reportLate(PeerId remote) {
        targets.values().forEach(target -> target.report(remote, LATE));
        forwarders.stream().filter(forwarder -> forwarder.leadsTo(remote)).forEach(forwarder -> forwarder.report(LATE));
    }

    /** Runs a step that calls the application's listeners or rules, whose exceptions must not end a thread that serves all callers. */
    void runGuarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            InternalHost.of(host).handlerFailed("a listener or access rule of a UDP tunnel", e);
        }
    }

    private void dispatch(PeerId sender, UdpPacket packet) {
        DatagramHold hold = access.datagramHoldOf(sender);
        if (hold != null && (packet.type() == UdpPacket.Type.REQUEST || packet.type() == UdpPacket.Type.KEEP_ALIVE)) {
            hold.onPacket(packet.type());
        } else if (packet.type() == UdpPacket.Type.REQUEST && !access.hasAdmitted(sender) && access.holds(sender)) {
            // The target of a local forwarder is known without an access request, which is where a new caller waits.
            countDrop("refused");
            return;
        }
        if (!defer(sender, packet.payload().remaining(), () -> deliver(sender, packet))) {
            deliver(sender, packet);
        }
    }

    /** Takes the delivery of a datagram from or to a caller, and returns false if that caller is not being held. */
    boolean defer(PeerId caller, int bytes, Runnable delivery) {
        DatagramHold hold = access.datagramHoldOf(caller);
        return hold != null && hold.defer(bytes, () -> runGuarded(delivery));
    }

    private void deliver(PeerId sender, UdpPacket packet) {
        switch (packet.type()) {
            case REQUEST -> onRequest(sender, packet);
            case KEEP_ALIVE -> targets.values().forEach(target -> target.onKeepAlive(sender, packet.session()));
            case CLOSE -> targets.values().forEach(target -> target.onClose(sender, packet.session()));
            case RESPONSE, REFUSED, UNREACHABLE -> onResponse(sender, packet);
        }
    }

    private void onRequest(PeerId sender, UdpPacket packet) {
        UdpTarget target = targets.get(packet.service());
        if (target == null || !target.onRequest(sender, access.principalOf(sender), packet)) {
            countDrop("refused");
            signal(sender, UdpPacket.Type.REFUSED, packet.session());
        }
    }

    private void onResponse(PeerId sender, UdpPacket packet) {
        for (UdpForwarder forwarder : forwarders) {
            if (forwarder.leadsTo(sender) && forwarder.onResponse(packet)) {
                return;
            }
        }
        countDrop("no-session");
        signal(sender, UdpPacket.Type.CLOSE, packet.session());
    }
}
