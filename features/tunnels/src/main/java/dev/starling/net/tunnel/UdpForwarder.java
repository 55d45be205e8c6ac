package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.datagram.DatagramDrop;
import dev.starling.internal.libp2p.datagram.DatagramQueue;
import dev.starling.internal.libp2p.datagram.MemoryShare;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The forwarding end of a UDP tunnel. One thread reads the local socket, and each address that sends to it has a session. */
final class UdpForwarder implements Forwarder {
    /** The interval at which the service's connection is checked while datagrams are sent. */
    private static final long CHECK_INTERVAL_NS = 1_000_000_000L;

    private static final int HELD_BYTES_MAX = 256 << 10;

    private final RemoteService service;
    private final UdpTunnels tunnels;
    private final TunnelContext context;
    private final UdpSockets.Port port;
    private final Splices lifetime;
    private final UdpClients clients;
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile @Nullable UdpConnection connection;
    private volatile long usedNs;
    private volatile long checkNs = Long.MIN_VALUE;

    /** The datagrams that wait until the other side has granted access. Only the reading thread uses them. */
    private final DatagramQueue<UdpPacket> held;

    UdpForwarder(Peer peer, RemoteService service, TunnelAddress local, UdpTunnels tunnels, TunnelContext context) {
        this.service = service;
        this.tunnels = tunnels;
        this.context = context;
        clients = new UdpClients(tunnels);
        held = new DatagramQueue<>(
                HELD_BYTES_MAX,
                MemoryShare.UNLIMITED,
                DatagramDrop.EXPIRED,
                reason -> tunnels.countDrop("not-connected"));
        try {
            port = tunnels.sockets().bind(local);
        } catch (IOException e) {
            throw cannotForward(local, e);
        }
        try {
            lifetime = new Splices(peer, context.events(), this::close);
        } catch (PeerException e) {
            LocalSockets.close(port);
            throw cannotForward(local, e);
        }
    }

    private static PeerException cannotForward(TunnelAddress local, Exception cause) {
        return new PeerException(
                PeerException.Code.CLOSED, "cannot forward " + local + ": " + cause.getMessage(), cause);
    }

    @Override
    public void start() {
        tunnels.add(this);
        tunnels.sockets().startReader("forward " + service.name(), () -> tunnels.runGuarded(this::readRequests));
    }

    boolean leadsTo(PeerId remote) {
        return service.peerId().equals(remote);
    }

    private void readRequests() {
        Runnable wakeup = port::wakeup;
        service.addUdpListener(wakeup);
        try {
            while (port.isOpen()) {
                port.receive(timeoutMs(), this::onRequest);
                sendHeld();
                if (untilIdleMs() <= 0) {
                    endConnection();
                }
            }
        } catch (IOException e) {
            if (port.isOpen()) {
                fail("cannot receive at " + port.address() + ": " + e.getMessage());
            }
        } finally {
            service.removeUdpListener(wakeup);
            held.clear();
            endConnection();
            close();
        }
    }

    /** Returns the time until a held datagram has expired or the connection is idle, or 0 for no limit. */
    private long timeoutMs() {
        long untilExpiredMs = held.isEmpty() ? Long.MAX_VALUE : (held.nextExpiryNs() - tunnels.nowNs()) / 1_000_000 + 1;
        long timeoutMs = connection == null ? untilExpiredMs : Math.min(untilExpiredMs, untilIdleMs());
        return timeoutMs == Long.MAX_VALUE ? 0 : Math.max(1, timeoutMs);
    }

    private long untilIdleMs() {
        return (usedNs + tunnels.sessionTimeoutNs() - tunnels.nowNs()) / 1_000_000;
    }

    private void onRequest(UdpSockets.Flow flow, ByteBuffer payload) {
        usedNs = tunnels.nowNs();
        held.add(
                new UdpPacket(UdpPacket.Type.REQUEST, clients.sessionOf(flow), service.name(), payload),
                payload.remaining(),
                usedNs + UdpTunnels.MAX_DELAY.toNanos());
        checkService();
        sendHeld();
    }

    /** The other side forgets a caller's access with its last connection, so a new connection needs a new access request. */
    private void checkService() {
        if (usedNs >= checkNs && checking.compareAndSet(false, true)) {
            checkNs = usedNs + CHECK_INTERVAL_NS;
            tunnels.host.spawn("forward " + service.name(), () -> {
                try {
                    service.connectForUdp();
                } catch (PeerException e) {
                    if (port.isOpen()) {
                        fail(String.valueOf(e.getMessage()));
                    }
                } finally {
                    checking.set(false);
                }
            });
        }
    }

    private void sendHeld() {
        if (!service.acceptsUdp()) {
            held.expire(tunnels.nowNs());
            return;
        }
        for (UdpPacket next = held.poll(tunnels.nowNs()); next != null; next = held.poll(tunnels.nowNs())) {
            UdpConnection current = connection;
            if (current == null) {
                current = new UdpConnection(new TunnelStreams.Key(service.name(), service.peerId(), false), context);
                connection = current;
                current.open();
            }
            if (tunnels.send(service.peerId(), next.encode())) {
                current.countSent(next.payload().remaining());
            }
        }
    }

    private void endConnection() {
        UdpConnection last = connection;
        connection = null;
        if (last != null) {
            last.close("");
        }
    }

    /** Handles a packet from the service's peer, or returns false if its session is not one of this tunnel. */
    boolean onResponse(UdpPacket packet) {
        UdpSockets.Flow client = clients.addressOf(packet.session());
        UdpConnection current = connection;
        if (client == null || current == null) {
            return false;
        }
        usedNs = tunnels.nowNs();
        switch (packet.type()) {
            case RESPONSE -> {
                if (clients.takeKeepAlive(packet.session())) {
                    checkService();
                    tunnels.signal(service.peerId(), UdpPacket.Type.KEEP_ALIVE, packet.session());
                }
                if (port.send(packet.payload(), client)) {
                    current.countReceived(packet.payload().remaining());
                } else {
                    tunnels.countDrop("unsent");
                }
            }
            case REFUSED ->
                current.report("the peer has withdrawn the service, or no longer allows access to it", usedNs);
            case UNREACHABLE ->
                current.report("the peer cannot reach its target; check that the server runs there", usedNs);
            case REQUEST, KEEP_ALIVE, CLOSE -> throw new IllegalArgumentException("not a response: " + packet.type());
        }
        return true;
    }

    /** Reports a problem of the connection, if there is one. */
    void report(String problem) {
        UdpConnection current = connection;
        if (current != null) {
            current.report(problem, tunnels.nowNs());
        }
    }

    private void fail(String reason) {
        context.events().accept(new TunnelEvent(TunnelEvent.Kind.FAILED, service.name(), service.peerId(), reason));
    }

    @Override
    public TunnelAddress localAddress() {
        return port.address();
    }

    @Override
    public int connections() {
        return connection == null ? 0 : 1;
    }

    /** A UDP session has no end to wait for. */
    @Override
    public DrainReport drain(Duration timeout) {
        close();
        return DrainReport.CLEAN;
    }

    @Override
    public void close() {
        tunnels.remove(this);
        for (int session : clients.removeAll()) {
            if (service.acceptsUdp()) {
                tunnels.signal(service.peerId(), UdpPacket.Type.CLOSE, session);
            }
        }
        LocalSockets.close(port);
        lifetime.close();
    }
}
