package dev.starling.internal.sockets.udp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.internal.http.address.SocketAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A listening port on a wildcard address, which can respond from the address that a client has dialed. Neither the JDK nor Netty sends
 * with {@code IP_PKTINFO}, so each local address gets a socket at the same port, which the kernel prefers. The wildcard socket keeps the
 * port exclusive, sends for dials, and receives for addresses that are new.
 */
final class WildcardListener implements SocketPort {
    private static final int ADDRESSES_MAX = 256;
    private static final long SCAN_INTERVAL_NS = SECOND;

    private final int bufferBytes;
    private final Receiver receiver;
    private final UdpPorts owner;
    private final ChannelPort wildcard;
    private final Map<IpAddress, ChannelPort> ports = new ConcurrentHashMap<>();
    private volatile List<IpAddress> scanned = List.of();
    private volatile long scannedNs;
    private boolean closed;

    WildcardListener(InetSocketAddress local, int bufferBytes, Receiver receiver, UdpPorts owner) throws IOException {
        this.bufferBytes = bufferBytes;
        this.receiver = receiver;
        this.owner = owner;
        wildcard = owner.bindSocket(local, bufferBytes, /* shared= */ false, new Events(null));
        wildcard.findDestinations();
        scan();
    }

    private synchronized void scan() {
        scannedNs = System.nanoTime();
        List<IpAddress> current = InterfaceAddresses.own();
        scanned = current.stream().filter(ip -> ip.v4() == local().ip().v4()).toList();
        ports.forEach((ip, port) -> {
            if (!ip.isLoopback() && !current.contains(ip)) {
                ports.remove(ip);
                port.close();
            }
        });
        current.stream().filter(wildcard::covers).forEach(this::add);
    }

    /** The port is shared only for the moment of the bind. */
    private synchronized void add(IpAddress ip) {
        if (closed || ports.containsKey(ip) || ports.size() >= ADDRESSES_MAX) {
            return;
        }
        try {
            wildcard.sharePort(true);
            try {
                InetSocketAddress address = SocketAddresses.of(ip, "", local().port());
                ports.put(ip, owner.bindSocket(address, bufferBytes, /* shared= */ true, new Events(ip)));
            } finally {
                wildcard.sharePort(false);
            }
        } catch (IOException | RuntimeException unusable) {
            // The address is tentative or has gone. The wildcard socket serves it, and the next scan tries again.
        }
    }

    @Override
    public Endpoint local() {
        return wildcard.local();
    }

    /** The host polls this, so a new address has its socket by the time that it is announced. */
    @Override
    public List<IpAddress> addresses() {
        List<IpAddress> current = wildcard.addresses();
        if (!current.equals(scanned)) {
            owner.execute(this::scan);
        }
        return current;
    }

    @Override
    public IpAddress sourceFor(Endpoint to) {
        return wildcard.sourceFor(to);
    }

    @Override
    public boolean routeTo(Endpoint to, String zone) {
        return wildcard.routeTo(to, zone);
    }

    @Override
    public boolean forbidsFragmentation() {
        return wildcard.forbidsFragmentation();
    }

    @Override
    public boolean hasCappedBuffers() {
        return wildcard.hasCappedBuffers();
    }

    @Override
    public void send(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes) {
        socketFor(from).send(from, to, batch, length, segmentBytes);
    }

    @Override
    public ChannelPort socketFor(@Nullable IpAddress from) {
        if (from == null) {
            return wildcard;
        }
        // Another port may have received at this address, as that of a STUN server does before a CHANGE-REQUEST is
        // answered.
        if (!ports.containsKey(from) && from.isLoopback() && wildcard.covers(from)) {
            add(from);
        }
        return ports.getOrDefault(from, wildcard);
    }

    @Override
    public synchronized void close() {
        closed = true;
        ports.values().forEach(ChannelPort::close);
        ports.clear();
        wildcard.close();
    }

    /** Receives the events of the socket of one address, or of the wildcard socket if that is null. */
    private final class Events implements Receiver {
        private final @Nullable IpAddress address;

        Events(@Nullable IpAddress address) {
            this.address = address;
        }

        /** A datagram at the wildcard socket suggests a new address. Its client's next one reaches that address's socket. */
        @Override
        public void received(Endpoint from, @Nullable IpAddress to, byte[] datagram, int length) {
            if (address == null && System.nanoTime() - scannedNs >= SCAN_INTERVAL_NS) {
                scan();
            }
            // Linux receives at all of 127.0.0.0/8, although its interface lists one address.
            if (address == null && to != null && to.isLoopback()) {
                add(to);
            }
            receiver.received(from, to, datagram, length);
        }

        @Override
        public void burstEnded() {
            receiver.burstEnded();
        }

        @Override
        public void sendFailed() {
            receiver.sendFailed();
        }

        @Override
        public void readFailed() {
            receiver.readFailed();
        }

        @Override
        public void failed() {
            if (address == null) {
                close();
                receiver.failed();
            } else {
                ports.remove(address);
            }
        }
    }
}
