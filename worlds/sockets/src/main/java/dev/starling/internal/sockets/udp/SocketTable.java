package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.http.address.SocketAddresses;
import java.io.IOException;
import java.net.BindException;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The ports of one state machine, by the numbers that it gives them. Confined to the loop's thread. */
final class SocketTable {
    /** Receives a datagram. */
    interface Sink {
        void received(int socket, Endpoint from, byte[] data);
    }

    /** The first datagrams of each iteration are sent immediately, so that a response has no batching delay. */
    private static final int AT_ONCE = 2;

    /** Batching begins after this many busy iterations. */
    private static final int BUSY_ROUNDS = 200;

    private static final int BUSY_DATAGRAMS = 16;
    private static final int CLIENTS_MAX = 16_384;

    private final SelectorPorts ports;
    private final LoopOptions options;
    private final UdpCounters counts;
    private final Map<Integer, UdpPort> open = new HashMap<>();
    /** The local address that each client has used last. The ports share it, because STUN also responds from another port. */
    private final Map<Endpoint, IpAddress> destinations = BoundedMap.lru(CLIENTS_MAX);

    /** Takes the datagrams of the current {@link #receive}. */
    private @Nullable Sink sink;

    private int sentInRound;
    private long busyRounds;

    /** The batcher of the main port, once it has been busy. */
    private @Nullable DatagramBatcher batcher;

    SocketTable(SelectorPorts ports, LoopOptions options) {
        this.ports = ports;
        this.options = options;
        counts = ports.counts;
    }

    /**
     * Binds a port, and returns its address.
     *
     * @param listening whether it sends to each client from the address that the client has used
     */
    Endpoint open(int number, Endpoint local, int bufferBytes, boolean listening) throws IOException {
        refuseIfOpen(number);
        Receiver receiver = new Receiver(number, listening && local.ip().isWildcard());
        return added(number, ports.open(SocketAddresses.of(local), bufferBytes, receiver));
    }

    /** Binds a port that joins a multicast group on one interface, and returns its address. */
    Endpoint join(int number, String interfaceName, Endpoint group) throws IOException {
        refuseIfOpen(number);
        DatagramChannel channel = UdpChannels.join(interfaceName, group, options.otherBufferBytes());
        return added(number, ports.adopt(channel, new Receiver(number, /* listening= */ false)));
    }

    private void refuseIfOpen(int number) throws IOException {
        if (open.containsKey(number)) {
            throw new BindException("socket " + number + " is open already");
        }
        if (open.size() >= options.sockets()) {
            throw new SocketException("all " + options.sockets() + " sockets of this peer are open");
        }
    }

    private Endpoint added(int number, UdpPort port) {
        open.put(number, port);
        return port.local();
    }

    void close(int number) {
        flush();
        UdpPort port = open.remove(number);
        if (port != null) {
            port.close();
        }
    }

    void closeAll() {
        flush();
        open.values().forEach(UdpPort::close);
        open.clear();
    }

    /** Sends or drops a datagram by the next {@link #flush}, and counts it. */
    void send(int number, Endpoint to, byte[] data) {
        UdpPort port = open.get(number);
        if (port == null) {
            counts.add(UdpCounter.SEND_NO_SOCKET);
            return;
        }
        // The client may use another local address before the batch leaves.
        IpAddress from = destinations.isEmpty() ? null : destinations.get(to);
        if (++sentInRound > AT_ONCE && batcher != null && number == DatagramLoop.MAIN) {
            batcher.add(from, to, data);
        } else {
            port.send(from, to, data, data.length, data.length);
        }
    }

    private void sendBatch(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes) {
        Objects.requireNonNull(open.get(DatagramLoop.MAIN)).send(from, to, batch, length, segmentBytes);
    }

    /** Ends an iteration by sending the batched datagrams. */
    void flush() {
        if (batcher != null) {
            batcher.flush();
        } else if (sentInRound >= BUSY_DATAGRAMS && ++busyRounds == BUSY_ROUNDS && SegmentOffload.isPossible()) {
            batcher = new DatagramBatcher(this::sendBatch);
        }
        sentInRound = 0;
    }

    /** Reads from a socket up to the limit for one iteration, and returns whether more may be waiting. */
    boolean receive(NioPort socket, Sink into) {
        sink = into;
        return socket.readBurst();
    }

    private final class Receiver implements UdpPort.Receiver {
        private final int number;
        private final boolean listening;

        Receiver(int number, boolean listening) {
            this.number = number;
            this.listening = listening;
        }

        @Override
        public boolean isListening() {
            return listening;
        }

        @Override
        public void received(Endpoint from, @Nullable IpAddress to, byte[] datagram, int length) {
            if (length > options.datagramBytesMax()) {
                counts.add(UdpCounter.RECEIVE_OVERSIZE);
                return;
            }
            counts.add(UdpCounter.RECEIVED);
            counts.add(UdpCounter.RECEIVED_BYTES, length);
            if (listening && to != null) {
                destinations.put(from, to);
            } else if (listening) {
                destinations.remove(from);
            }
            Objects.requireNonNull(sink).received(number, from, Arrays.copyOf(datagram, length));
        }
    }
}
