package dev.starling.internal.sockets.quic;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.host.quic.QuicAddress;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.peer.PeerException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A wildcard UDP socket of the JDK, which has no {@code IPV6_V6ONLY}. The ports at {@code 0.0.0.0} and {@code ::} with the same number
 * share one dual-stack socket, and each sees only its own family. This class is confined to the environment's loop.
 */
final class WildcardSocket implements UdpPort.Receiver {
    private final SocketEnvironment environment;
    private final List<FamilyPort> ports = new CopyOnWriteArrayList<>();
    private final boolean listening;
    private volatile UdpPort socket;

    WildcardSocket(QuicAddress first, boolean listening, SocketEnvironment environment) {
        this.listening = listening;
        this.environment = environment;
        socket = environment.open(first, this);
    }

    boolean isClosed() {
        return ports.isEmpty();
    }

    boolean canAdd(Endpoint wildcard) {
        return wildcard.port() == socket.local().port() && portOf(wildcard.ip().v4()) == null;
    }

    UdpPort add(QuicAddress local, UdpPort.Receiver receiver) {
        if (!local.ip().v4() && socket.local().ip().v4()) {
            extendToIpv6(local);
        }
        FamilyPort port = new FamilyPort(new Endpoint(local.ip(), socket.local().port()), receiver);
        ports.add(port);
        return port;
    }

    /** Replaces the IPv4 socket with a dual-stack one. If another program has the IPv6 port, the IPv4 socket is restored. */
    private void extendToIpv6(QuicAddress ipv6) {
        environment.vacate(socket, ipv6);
        try {
            socket = environment.open(ipv6, this);
        } catch (PeerException unavailable) {
            try {
                socket = environment.open(new QuicAddress(socket.local(), ""), this);
            } catch (PeerException lost) {
                environment.failed("the QUIC socket at " + socket.local() + " has lost its port", lost);
                failed();
            }
            throw unavailable;
        }
    }

    private @Nullable FamilyPort portOf(boolean v4) {
        for (FamilyPort port : ports) {
            if (port.local.ip().v4() == v4) {
                return port;
            }
        }
        return null;
    }

    @Override
    public boolean isListening() {
        return listening;
    }

    @Override
    public void received(Endpoint from, @Nullable IpAddress to, byte[] datagram, int length) {
        // A dual-stack port that is alone receives both families. An IPv4 port never receives IPv6.
        FamilyPort port = portOf(from.ip().v4() && portOf(true) != null);
        if (port != null) {
            port.receiver.received(from, to, datagram, length);
        }
    }

    @Override
    public void burstEnded() {
        ports.forEach(port -> port.receiver.burstEnded());
    }

    /** The ports share their counters, so only one is told. */
    @Override
    public void sendFailed() {
        ports.stream().findFirst().ifPresent(port -> port.receiver.sendFailed());
    }

    @Override
    public void failed() {
        ports.forEach(port -> port.receiver.failed());
        ports.clear();
    }

    private final class FamilyPort implements UdpPort {
        final Endpoint local;
        final Receiver receiver;

        FamilyPort(Endpoint local, Receiver receiver) {
            this.local = local;
            this.receiver = receiver;
        }

        @Override
        public Endpoint local() {
            return local;
        }

        @Override
        public List<IpAddress> addresses() {
            return InterfaceAddresses.own().stream()
                    .filter(ip -> ip.v4() == local.ip().v4())
                    .toList();
        }

        @Override
        public IpAddress sourceFor(Endpoint to) {
            IpAddress source = socket.sourceFor(to);
            return source.isWildcard() ? local.ip() : source;
        }

        @Override
        public boolean routeTo(Endpoint to, String zone) {
            return local.ip().v4() ? to.ip().v4() : socket.routeTo(to, zone);
        }

        /** macOS cannot set the don't-fragment bit for the IPv4 packets of a dual-stack socket. */
        @Override
        public boolean forbidsFragmentation() {
            return socket.forbidsFragmentation() && local.equals(socket.local());
        }

        @Override
        public boolean hasCappedBuffers() {
            return socket.hasCappedBuffers();
        }

        @Override
        public void send(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes) {
            socket.send(from, to, batch, length, segmentBytes);
        }

        @Override
        public void close() {
            if (ports.remove(this) && ports.isEmpty()) {
                socket.close();
            }
        }
    }
}
