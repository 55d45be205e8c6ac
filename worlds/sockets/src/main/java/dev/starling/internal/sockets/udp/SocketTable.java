package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.errno.Errno;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The numbered sockets of one loop, with accounting of dropped datagrams. Confined to the loop's thread, except for
 * {@link #locals()}.
 */
final class SocketTable {
    /** Receives a datagram. */
    interface Sink {
        void received(int socket, Endpoint from, byte[] data);
    }

    /** The first datagrams of each iteration are sent immediately, so that a response has no batching delay. */
    private static final int AT_ONCE = 2;

    /** Batching is set up after this many busy iterations, when it is worth its setup cost. */
    private static final int BUSY_ROUNDS = 200;

    private static final int BUSY_DATAGRAMS = 16;
    private static final int CLIENTS_MAX = 16_384;

    private final Selector selector;
    private final LoopOptions options;
    private final UdpCounters counts;
    private final ConcurrentSkipListMap<Integer, UdpSocket> open = new ConcurrentSkipListMap<>();
    /** The wildcard sockets that answer clients, by their numbers. */
    private final Map<Integer, ReplySockets> servers = new ConcurrentHashMap<>();
    /** The local address that each client has used last. The sockets share it, because STUN also responds from another port. */
    private final Map<Endpoint, IpAddress> destinations = BoundedMap.lru(CLIENTS_MAX);

    private final EndpointCache cache = new EndpointCache();
    private final ByteBuffer receiveBuffer;
    private final ByteBuffer sendBuffer;
    private int sentInRound;
    private long busyRounds;

    /** The socket through which the main port has sent last. */
    private @Nullable UdpSocket lastMain;
    /** The batcher of the main socket, once it has been busy. */
    private volatile @Nullable DatagramBatcher batches;

    SocketTable(Selector selector, LoopOptions options, UdpCounters counts) {
        this.selector = selector;
        this.options = options;
        this.counts = counts;
        // The extra byte detects oversized datagrams.
        receiveBuffer = ByteBuffer.allocateDirect(options.datagramBytesMax() + 1);
        sendBuffer = ByteBuffer.allocateDirect(options.datagramBytesMax());
    }

    /** Binds a socket and registers it with the selector. */
    UdpSocket open(int number, Endpoint to, int bufferBytes) throws IOException {
        refuseIfOpen(number);
        return watched(UdpSocket.bind(number, to, bufferBytes));
    }

    /** Opens and registers a socket that joins a multicast group on one interface. */
    UdpSocket join(int number, String interfaceName, Endpoint group) throws IOException {
        refuseIfOpen(number);
        return watched(MulticastSocket.join(number, interfaceName, group, options.otherBufferBytes()));
    }

    /** Makes a socket send to each client from the address that the client has used. */
    void serveClients(UdpSocket socket) {
        if (socket.local().ip().isWildcard()) {
            servers.put(
                    socket.number(),
                    new ReplySockets(
                            socket.channel(),
                            channel -> channel.register(selector, SelectionKey.OP_READ, socket.through(channel))));
        }
    }

    private void refuseIfOpen(int number) throws IOException {
        if (open.containsKey(number)) {
            throw new BindException("socket " + number + " is open already");
        }
        if (open.size() >= options.sockets()) {
            throw new SocketException("all " + options.sockets() + " sockets of this peer are open");
        }
    }

    private UdpSocket watched(UdpSocket socket) throws IOException {
        try {
            socket.channel().register(selector, SelectionKey.OP_READ, socket);
        } catch (IOException e) {
            socket.channel().close();
            throw e;
        }
        open.put(socket.number(), socket);
        return socket;
    }

    void close(int number) {
        flush();
        Optional.ofNullable(servers.remove(number)).ifPresent(ReplySockets::close);
        UdpSocket socket = open.remove(number);
        if (socket != null) {
            close(socket);
        }
    }

    private static void close(UdpSocket socket) {
        try {
            // The port is released by the next select, with which the next iteration starts.
            socket.channel().close();
        } catch (IOException nothingLeftToClose) {
            // The descriptor is released in any case.
        }
    }

    void closeAll() {
        flush();
        servers.values().forEach(ReplySockets::close);
        open.values().forEach(SocketTable::close);
        open.clear();
    }

    /** Returns the local endpoints of the open sockets. Thread-safe. */
    List<Endpoint> locals() {
        List<Endpoint> locals = new ArrayList<>();
        open.values().forEach(socket -> locals.add(socket.local()));
        servers.values().forEach(server -> locals.addAll(server.locals()));
        return locals;
    }

    /** Sends or drops a datagram by the next {@link #flush}, and counts it. */
    void send(int number, Endpoint to, byte[] data) {
        UdpSocket socket = open.get(number);
        if (socket == null) {
            counts.add(UdpCounter.SEND_NO_SOCKET);
            return;
        }
        ReplySockets server = servers.get(number);
        if (server != null) {
            socket = socket.through(
                    server.from(destinations.getOrDefault(to, socket.local().ip())));
        }
        if (number == DatagramLoop.MAIN) {
            lastMain = socket;
        }
        DatagramBatcher busy = batches;
        if (++sentInRound > AT_ONCE && busy != null && busy.socket.equals(socket)) {
            busy.add(to, data);
        } else {
            send(socket, to, data);
        }
    }

    /** Ends an iteration by sending the batched datagrams. */
    void flush() {
        DatagramBatcher busy = batches;
        if (busy != null) {
            busy.flush();
        } else if (sentInRound >= BUSY_DATAGRAMS && ++busyRounds == BUSY_ROUNDS) {
            UdpSocket main = lastMain == null ? open.get(DatagramLoop.MAIN) : lastMain;
            Thread.ofPlatform().daemon().name("starling-batches").start(() -> setUpBatches(main));
        }
        sentInRound = 0;
    }

    private void setUpBatches(@Nullable UdpSocket main) {
        if (main != null) {
            batches = SegmentOption.of(main.local())
                    .map(option -> new DatagramBatcher(main, option, cache, counts, (to, data) -> send(main, to, data)))
                    .orElse(null);
        }
    }

    private void send(UdpSocket socket, Endpoint to, byte[] data) {
        try {
            ByteBuffer bytes = data.length <= sendBuffer.capacity()
                    ? sendBuffer.clear().put(data).flip()
                    : ByteBuffer.wrap(data);
            if (to.port() == 0) {
                counts.add(UdpCounter.SEND_UNREACHABLE);
            } else if (socket.channel().send(bytes, cache.address(to)) == 0 && data.length > 0) {
                counts.add(UdpCounter.SEND_WOULD_BLOCK);
            } else {
                counts.add(UdpCounter.SENT);
                counts.add(UdpCounter.SENT_BYTES, data.length);
            }
        } catch (IOException e) {
            counts.add(unreachable(e) ? UdpCounter.SEND_UNREACHABLE : UdpCounter.SEND_FAILED);
        } catch (UnsupportedAddressTypeException wrongFamily) {
            counts.add(UdpCounter.SEND_UNREACHABLE);
        }
    }

    private static boolean unreachable(IOException e) {
        Errno errno = Errno.of(e);
        return errno == Errno.ENETUNREACH || errno == Errno.EHOSTUNREACH || errno == Errno.ECONNREFUSED;
    }

    /** Reads from a socket up to the limit for one iteration, and returns whether more may be waiting. */
    boolean receive(UdpSocket socket, Sink sink) {
        ReplySockets server = servers.get(socket.number());
        if (server != null) {
            // Receiving can close the socket of an address that has gone, which must not have a batch left.
            flush();
        }
        for (int i = 0;
                i < options.datagramsPerSocketAndRound() && socket.channel().isOpen();
                i++) {
            IpAddress destination = server == null ? null : server.nextDestination(socket.channel());
            InetSocketAddress from;
            try {
                from = (InetSocketAddress) socket.channel().receive(receiveBuffer.clear());
            } catch (ClosedChannelException closedMeanwhile) {
                return false;
            } catch (IOException e) {
                // A pending socket error, which this read has cleared.
                counts.add(UdpCounter.RECEIVE_FAILED);
                return false;
            }
            if (from == null) {
                return false;
            }
            receiveBuffer.flip();
            if (receiveBuffer.remaining() > options.datagramBytesMax()) {
                counts.add(UdpCounter.RECEIVE_OVERSIZE);
                continue;
            }
            byte[] data = new byte[receiveBuffer.remaining()];
            receiveBuffer.get(data);
            counts.add(UdpCounter.RECEIVED);
            counts.add(UdpCounter.RECEIVED_BYTES, data.length);
            Endpoint client = cache.endpoint(from);
            if (destination != null) {
                destinations.put(client, destination);
            }
            sink.received(socket.number(), client, data);
        }
        return socket.channel().isOpen();
    }
}
