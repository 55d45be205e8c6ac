package dev.starling.internal.sockets.quic;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.quic.QuicAddress;
import dev.starling.internal.host.quic.UdpPort;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.peer.PeerException;
import io.netty.channel.ChannelException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A listening port on a wildcard address, which can respond from the address that a client has dialed. Neither the JDK nor Netty sends
 * with {@code IP_PKTINFO}, so each local address gets a socket at the same port, which the kernel prefers. The wildcard socket keeps the
 * port exclusive, sends for dials, and receives for addresses that are new. {@link dev.starling.internal.sockets.udp.ReplySockets} does the same for
 * the JDK's channels.
 */
final class WildcardListener implements UdpPort {
    private static final int ADDRESSES_MAX = 256;
    private static final long SCAN_INTERVAL_NS = SECOND;

    private final boolean dualStack;
    private final Receiver receiver;
    private final SocketEnvironment environment;
    private final ChannelPort wildcard;
    private final Map<IpAddress, ChannelPort> ports = new HashMap<>();
    private volatile List<IpAddress> scanned = List.of();
    private long nextScanNs;
    private boolean closed;

    WildcardListener(QuicAddress local, boolean dualStack, Receiver receiver, SocketEnvironment environment) {
        this.dualStack = dualStack;
        this.receiver = receiver;
        this.environment = environment;
        wildcard = environment.bindPort(local, false, new Events(null));
        scan();
    }

    private void scan() {
        if (closed) {
            return;
        }
        nextScanNs = environment.loop().nowNs() + SCAN_INTERVAL_NS;
        scanned = wildcard.addresses();
        List<IpAddress> current = dualStack ? InterfaceAddresses.own() : scanned;
        for (IpAddress known : List.copyOf(ports.keySet())) {
            if (!current.contains(known)) {
                Objects.requireNonNull(ports.remove(known)).close();
            }
        }
        for (IpAddress ip : current) {
            if (!ports.containsKey(ip) && ports.size() < ADDRESSES_MAX) {
                add(ip);
            }
        }
    }

    /** The port is shared only for the moment of the bind. */
    private void add(IpAddress ip) {
        try {
            wildcard.sharePort(true);
            try {
                QuicAddress address = new QuicAddress(new Endpoint(ip, local().port()), "");
                ports.put(ip, environment.bindPort(address, true, new Events(ip)));
            } finally {
                wildcard.sharePort(false);
            }
        } catch (PeerException | ChannelException | IOException unusable) {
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
            environment.loop().execute(this::scan);
        }
        return current;
    }

    @Override
    public IpAddress sourceFor(Endpoint to) {
        return wildcard.sourceFor(to);
    }

    @Override
    public boolean routeTo(QuicAddress to) {
        return wildcard.routeTo(to);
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
        (from == null ? wildcard : ports.getOrDefault(from, wildcard)).send(from, to, batch, length, segmentBytes);
    }

    @Override
    public void close() {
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
            if (address == null && environment.loop().nowNs() >= nextScanNs) {
                scan();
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
