package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.net.tunnel.UnansweredRequests.Request;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The exposing end of a UDP tunnel. Like a NAT, it has one socket to the target for each session of each caller. One thread reads the
 * responses of all of them. This class is thread-safe.
 */
final class UdpTarget implements Subscription {
    private static final String NO_LONGER_ALLOWED = "the peer is no longer allowed";
    private static final int SESSIONS_MAX = 2048;
    /** Each DNS query has a session of its own, so evicting one that has been silent for longer is routine. */
    private static final long RECENT_NS = 5_000_000_000L;

    private static final Limit SESSIONS = new Limit(
            "tunnel-udp-sessions",
            "ended a UDP session that was in use",
            SESSIONS_MAX + " sessions of a tunnel, and " + UdpTunnels.SESSIONS_PER_CALLER + " of one caller",
            "let the clients reuse their sockets");

    /** The number of responses that one session passes on before the others have their turn. */
    private static final int TURN_DATAGRAMS = 16;

    /** A remote peer, with its sessions in the order of their last use. */
    private record Caller(PeerId remote, UdpConnection connection, SequencedMap<Integer, Session> sessions) {}

    private static final class Session {
        final Caller caller;
        final int id;
        final UdpSockets.TargetSocket<Session> socket;
        final SocketAddress target;
        /** The source that the target sees. The socket reports a wildcard address after an empty datagram. */
        final SocketAddress source;

        long usedNs;

        Session(Caller caller, int id, UdpSockets.TargetSocket<Session> socket, SocketAddress target) {
            this.caller = caller;
            this.id = id;
            this.socket = socket;
            this.target = target;
            source = socket.localAddress();
        }
    }

    private final String name;
    private final TargetAddresses addresses;
    private final UdpTunnels tunnels;
    private final TunnelContext context;
    private final Predicate<PeerId> allowed;
    private final UdpSockets.Poller<Session> poller;

    private final ReentrantLock lock = new ReentrantLock();
    private final Map<PeerId, Caller> callers = new LinkedHashMap<>();
    /** The events that wait until the lock is released, because their listeners may call back. */
    private final List<Runnable> reports = new ArrayList<>();

    private final UnansweredRequests<Session> unanswered = new UnansweredRequests<>();
    private int sessionCount;

    UdpTarget(String name, TunnelAddress target, UdpTunnels tunnels, TunnelContext context, Predicate<PeerId> allowed) {
        this.name = name;
        this.tunnels = tunnels;
        this.context = context;
        this.allowed = allowed;
        addresses = new TargetAddresses(target, tunnels.host);
        try {
            poller = tunnels.sockets().openPoller();
        } catch (IOException e) {
            throw new PeerException(PeerException.Code.BUSY, "cannot expose " + target + ": " + e.getMessage(), e);
        }
    }

    void start() {
        tunnels.add(name, this);
        tunnels.sockets().startReader("expose " + name, this::readResponses);
    }

    private void locked(Runnable action) {
        List<Runnable> due;
        lock.lock();
        try {
            action.run();
            due = List.copyOf(reports);
            reports.clear();
        } finally {
            lock.unlock();
        }
        due.forEach(Runnable::run);
    }

    /** Passes a request to the target, or returns false if the caller is not allowed. */
    boolean onRequest(PeerId remote, PeerId principal, UdpPacket request) {
        if (!allowed.test(principal)) {
            return false;
        }
        locked(() -> {
            if (poller.isOpen()) {
                write(
                        caller(remote, principal),
                        request.session(),
                        List.of(new Request(request.payload(), tunnels.nowNs(), 0)));
            }
        });
        return true;
    }

    void onKeepAlive(PeerId remote, int id) {
        locked(() -> find(remote, id).ifPresent(this::touch));
    }

    void onClose(PeerId remote, int id) {
        locked(() -> find(remote, id).ifPresent(session -> {
            remove(session);
            if (session.caller.sessions().isEmpty()) {
                remove(session.caller, "");
            }
        }));
    }

    /** Reports a problem of a caller's connection, if it has one. */
    void report(PeerId remote, String problem) {
        locked(() -> {
            Caller caller = callers.get(remote);
            if (caller != null) {
                reports.add(() -> caller.connection().report(problem, tunnels.nowNs()));
            }
        });
    }

    private Optional<Session> find(PeerId remote, int id) {
        return Optional.ofNullable(callers.get(remote))
                .map(caller -> caller.sessions().get(id));
    }

    private Caller caller(PeerId remote, PeerId principal) {
        Caller caller = callers.get(remote);
        if (caller != null && caller.connection().peer.equals(principal)) {
            return caller;
        }
        if (caller != null) {
            remove(caller, "");
        }
        UdpConnection connection = new UdpConnection(new TunnelStreams.Key(name, principal, true), context);
        caller = new Caller(remote, connection, new LinkedHashMap<>());
        callers.put(remote, caller);
        reports.add(connection::open);
        // The reading thread now needs a timeout.
        poller.wakeup();
        return caller;
    }

    private void write(Caller caller, int id, List<Request> requests) {
        ArrayDeque<Request> due = new ArrayDeque<>(requests);
        for (Request next = due.poll(); next != null; next = due.poll()) {
            Session session = caller.sessions().get(id);
            boolean used = session != null;
            try {
                session = session == null ? open(caller, id) : session;
                send(session, next);
            } catch (IOException e) {
                // On a socket that has sent before, the error may be that of an earlier datagram.
                if (used) {
                    due.addFirst(next);
                }
                fail(caller, id, session, used ? List.of() : List.of(next), e)
                        .reversed()
                        .forEach(due::addFirst);
            }
        }
    }

    private void send(Session session, Request request) throws IOException {
        int bytes = request.payload().remaining();
        touch(session);
        if (!session.socket.send(request.payload())) {
            tunnels.countDrop("unsent");
            return;
        }
        if (request.refusals() == 0) {
            session.caller.connection().countReceived(bytes);
        }
        if (session.target instanceof InetSocketAddress inet
                && inet.getAddress().isLoopbackAddress()) {
            // Loopback refuses at once, so the earlier datagrams have arrived.
            unanswered.remove(session);
        }
        if (addresses.count() > 1) {
            unanswered.add(session, request);
        }
    }

    private Session open(Caller caller, int id) throws IOException {
        if (caller.sessions().size() >= UdpTunnels.SESSIONS_PER_CALLER) {
            evictFrom(caller);
        } else if (sessionCount >= SESSIONS_MAX) {
            callers.values().stream()
                    .max(Comparator.comparingInt(one -> one.sessions().size()))
                    .ifPresent(this::evictFrom);
        }
        SocketAddress target = addresses.current();
        UdpSockets.TargetSocket<Session> socket;
        try {
            socket = poller.connect(target);
        } catch (IOException e) {
            addresses.failed(target);
            throw e;
        }
        Session session = new Session(caller, id, socket, target);
        socket.register(session);
        sessionCount++;
        return session;
    }

    /** Only the caller refreshes a session. Otherwise a target that keeps sending would outlast it (RFC 4787 §4.3 and §13). */
    private void touch(Session session) {
        session.usedNs = tunnels.nowNs();
        session.caller.sessions().putLast(session.id, session);
    }

    private void evictFrom(Caller caller) {
        tunnels.host.incrementCounter("tunnel-udp-session-evicted");
        if (tunnels.nowNs() - caller.sessions().firstEntry().getValue().usedNs < RECENT_NS) {
            InternalHost.of(tunnels.host).reached(SESSIONS);
        }
        remove(caller.sessions().firstEntry().getValue());
    }

    /** Ends a session whose address has failed, and returns the datagrams that the target's next address should get. */
    private List<Request> fail(
            Caller caller, int id, @Nullable Session session, List<Request> unsent, IOException cause) {
        List<Request> refused = new ArrayList<>(unsent);
        if (session != null) {
            refused.addAll(0, unanswered.remove(session));
            remove(session);
            addresses.failed(session.target);
        }
        refused.removeIf(request -> tunnels.nowNs() - request.arrivedNs() > UdpTunnels.MAX_DELAY.toNanos());
        refused.replaceAll(Request::refused);
        if (refused.removeIf(request -> request.refusals() >= addresses.count()) || refused.isEmpty()) {
            reportUnreachable(caller, id, cause);
        }
        return refused;
    }

    private void reportUnreachable(Caller caller, int id, IOException cause) {
        tunnels.countDrop("unreachable");
        tunnels.signal(caller.remote(), UdpPacket.Type.UNREACHABLE, id);
        String reason = cause instanceof PortUnreachableException ? "its port is closed" : cause.getMessage();
        reports.add(() -> caller.connection()
                .report(
                        "cannot reach the target " + addresses + ": " + reason + "; check that its server runs",
                        tunnels.nowNs()));
    }

    private void remove(Session session) {
        if (session.caller.sessions().remove(session.id, session)) {
            sessionCount--;
            unanswered.remove(session);
            LocalSockets.close(session.socket);
        }
    }

    private void remove(Caller caller, String failure) {
        List.copyOf(caller.sessions().values()).forEach(this::remove);
        callers.remove(caller.remote());
        reports.add(() -> caller.connection().close(failure));
    }

    private void readResponses() {
        ByteBuffer buffer = ByteBuffer.allocateDirect(UdpTunnels.BUFFER_BYTES);
        long sweptNs = tunnels.nowNs();
        try {
            while (true) {
                long timeoutMs = connections() == 0 ? 0 : tunnels.refreshIntervalNs() / 1_000_000;
                for (Session session : poller.select(timeoutMs)) {
                    tunnels.runGuarded(() -> locked(() -> read(session, buffer)));
                }
                if (tunnels.nowNs() - sweptNs >= tunnels.refreshIntervalNs()) {
                    sweptNs = tunnels.nowNs();
                    tunnels.runGuarded(() -> locked(this::sweep));
                }
            }
        } catch (ClosedSelectorException closed) {
            // The service has been withdrawn.
        } catch (IOException e) {
            close("the sockets to the target cannot be polled: " + e.getMessage());
        }
    }

    private void read(Session session, ByteBuffer buffer) {
        try {
            for (int turn = 0; turn < TURN_DATAGRAMS; turn++) {
                if (!session.socket.receive(buffer.clear())) {
                    return;
                }
                unanswered.remove(session);
                if (!allowed.test(session.caller.connection().peer)) {
                    tunnels.countDrop("refused");
                    remove(session.caller, NO_LONGER_ALLOWED);
                    return;
                }
                byte[] packet = new UdpPacket(UdpPacket.Type.RESPONSE, session.id, "", buffer.flip()).encode();
                int bytes = buffer.remaining();
                if (!tunnels.defer(
                        session.caller.remote(), bytes, () -> respondIfAllowed(session.caller, packet, bytes))) {
                    respond(session.caller, packet, bytes);
                }
            }
        } catch (IOException e) {
            write(session.caller, session.id, fail(session.caller, session.id, session, List.of(), e));
        }
    }

    private void respondIfAllowed(Caller caller, byte[] packet, int payloadBytes) {
        if (allowed.test(caller.connection().peer)) {
            locked(() -> respond(caller, packet, payloadBytes));
        } else {
            tunnels.countDrop("refused");
        }
    }

    private void respond(Caller caller, byte[] packet, int payloadBytes) {
        if (tunnels.send(caller.remote(), packet)) {
            caller.connection().countSent(payloadBytes);
        }
    }

    private void sweep() {
        long oldestNs = tunnels.nowNs() - tunnels.sessionTimeoutNs();
        for (Caller caller : List.copyOf(callers.values())) {
            List.copyOf(caller.sessions().values()).stream()
                    .filter(session -> session.usedNs < oldestNs)
                    .forEach(this::remove);
            if (caller.sessions().isEmpty()) {
                remove(caller, "");
            }
        }
    }

    /** Ends the sessions of the peers that are no longer allowed. */
    void checkCallers() {
        locked(() -> List.copyOf(callers.values()).stream()
                .filter(caller -> !allowed.test(caller.connection().peer))
                .forEach(caller -> remove(caller, NO_LONGER_ALLOWED)));
    }

    int connections() {
        lock.lock();
        try {
            return callers.size();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the peer whose session has this local address. */
    Optional<PeerId> callerAt(SocketAddress client) {
        lock.lock();
        try {
            return callers.values().stream()
                    .filter(caller ->
                            caller.sessions().values().stream().anyMatch(session -> client.equals(session.source)))
                    .map(caller -> caller.connection().peer)
                    .findFirst();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public long dropped() {
        return 0;
    }

    @Override
    public void close() {
        close("");
    }

    private void close(String failure) {
        tunnels.remove(name, this);
        locked(() -> {
            List.copyOf(callers.values()).forEach(caller -> remove(caller, failure));
            LocalSockets.close(poller);
        });
    }
}
