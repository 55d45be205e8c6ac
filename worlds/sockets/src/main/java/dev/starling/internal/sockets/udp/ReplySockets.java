package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.internal.http.address.SocketAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets a UDP port on a wildcard address respond from the address that a client has used. The JDK has no {@code IP_PKTINFO}, so each local
 * address gets a socket at the same port, which the kernel prefers. The wildcard socket keeps the port exclusive, and receives for
 * addresses that are new. A port on one address needs none of this, and gets no further socket. This class is thread-safe.
 */
public final class ReplySockets implements AutoCloseable {
    private static final int ADDRESSES_MAX = 256;
    private static final long SCAN_INTERVAL_NS = 1_000_000_000L;

    /** Registers a non-blocking socket with the owner's selector. */
    public interface Registrar {
        void register(DatagramChannel channel) throws IOException;
    }

    private final DatagramChannel main;
    private final Endpoint bound;
    private final Registrar registrar;
    private final DestinationPeek peek;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<IpAddress, DatagramChannel> sockets = new ConcurrentHashMap<>();
    private long scannedNs;

    /** Takes over a bound, non-blocking socket, which the caller has registered. */
    public ReplySockets(DatagramChannel main, Registrar registrar) {
        this.main = main;
        this.registrar = registrar;
        bound = localOf(main);
        peek = new DestinationPeek(bound);
        if (bound.ip().isWildcard()) {
            scan();
        }
    }

    private static Endpoint localOf(DatagramChannel channel) {
        return EndpointCache.endpointOf((InetSocketAddress) channel.socket().getLocalSocketAddress());
    }

    /** Returns the destination of the next datagram of one of these sockets, or the main socket's address if that is unknown. */
    public IpAddress nextDestination(DatagramChannel readable) {
        lock.lock();
        try {
            if (!bound.ip().isWildcard() || !readable.isOpen()) {
                return bound.ip();
            }
            if (!readable.equals(main)) {
                return localOf(readable).ip();
            }
            if (System.nanoTime() - scannedNs >= SCAN_INTERVAL_NS) {
                scan();
            }
            return peek.next().orElse(bound.ip());
        } finally {
            lock.unlock();
        }
    }

    /** Returns the socket that sends from an address, or the main one if there is none, as for a broadcast address. */
    public DatagramChannel from(IpAddress source) {
        // Linux receives at all of 127.0.0.0/8, although its interface lists one address.
        if (bound.ip().isWildcard() && source.isLoopback() && !sockets.containsKey(source)) {
            add(source);
        }
        return sockets.getOrDefault(source, main);
    }

    /** Returns the endpoints of the additional sockets. */
    List<Endpoint> locals() {
        return sockets.keySet().stream()
                .map(ip -> new Endpoint(ip, bound.port()))
                .toList();
    }

    private void scan() {
        scannedNs = System.nanoTime();
        List<IpAddress> current = InterfaceAddresses.own();
        sockets.forEach((ip, channel) -> {
            if (!ip.isLoopback() && !current.contains(ip)) {
                sockets.remove(ip);
                close(channel);
            }
        });
        current.stream().filter(ip -> ip.v4() || !bound.ip().v4()).forEach(this::add);
    }

    private void add(IpAddress ip) {
        lock.lock();
        try {
            if (main.isOpen() && !sockets.containsKey(ip) && sockets.size() < ADDRESSES_MAX) {
                sockets.put(ip, bind(ip));
            }
        } catch (IOException | UnsupportedOperationException unusable) {
            // The address is tentative or has gone. The wildcard socket serves it, and the next scan tries again.
        } finally {
            lock.unlock();
        }
    }

    /** The port is shared only for the moment of the bind, and with {@code SO_REUSEPORT} only with the same user. */
    private DatagramChannel bind(IpAddress ip) throws IOException {
        SocketOption<Boolean> reuse = main.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT)
                ? StandardSocketOptions.SO_REUSEPORT
                : StandardSocketOptions.SO_REUSEADDR;
        DatagramChannel channel =
                DatagramChannel.open(ip.v4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        try {
            for (SocketOption<Integer> size :
                    List.of(StandardSocketOptions.SO_RCVBUF, StandardSocketOptions.SO_SNDBUF)) {
                channel.setOption(size, main.getOption(size));
            }
            main.setOption(reuse, true);
            channel.setOption(reuse, true).bind(SocketAddresses.of(new Endpoint(ip, bound.port())));
            channel.setOption(reuse, false).configureBlocking(false);
            registrar.register(channel);
            return channel;
        } catch (IOException | RuntimeException e) {
            close(channel);
            throw e;
        } finally {
            main.setOption(reuse, false);
        }
    }

    /** Closes all sockets, including the main one. */
    @Override
    public void close() {
        lock.lock();
        try {
            close(main);
            sockets.values().forEach(ReplySockets::close);
            sockets.clear();
        } finally {
            lock.unlock();
        }
    }

    private static void close(DatagramChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            // The descriptor is released in any case.
        }
    }
}
