package dev.starling.net.tunnel;

import dev.starling.core.IpAddress;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The local sockets of a simulated node's UDP tunnels. A forwarded port has the test's clients, and a target is an echo server. */
public final class MemoryUdpSockets implements UdpSockets {
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");

    private final World world;
    private final BiConsumer<InetSocketAddress, byte[]> deliveries;
    private @Nullable MemoryPort port;
    private int lastSourcePort;
    private int held;
    private int receives;
    private boolean serverRuns = true;

    private MemoryUdpSockets(World world, BiConsumer<InetSocketAddress, byte[]> deliveries) {
        this.world = world;
        this.deliveries = deliveries;
    }

    /**
     * Replaces the sockets of a peer's tunnels.
     *
     * @param deliveries receives each datagram that leaves a tunnel: a request with its source, or a response with its destination
     */
    public static MemoryUdpSockets install(
            World world, Tunnels tunnels, Duration sessionTimeout, BiConsumer<InetSocketAddress, byte[]> deliveries) {
        MemoryUdpSockets sockets = new MemoryUdpSockets(world, deliveries);
        tunnels.udp.setSockets(sockets);
        tunnels.udp.setSessionTimeout(sessionTimeout);
        return sockets;
    }

    /** Sends a client's datagram to the port that was forwarded last. */
    public void sendFrom(int clientPort, byte[] payload) {
        MemoryPort to = Objects.requireNonNull(port);
        to.requests.add(Map.entry(new UdpSockets.Flow(loopback(clientPort), LOOPBACK), ByteBuffer.wrap(payload)));
        to.wakeup();
    }

    /** Starts or stops the echo server. A stopped one causes ICMP errors. */
    public void serverRuns(boolean value) {
        serverRuns = value;
    }

    /** Returns the number of reading tasks and of open sockets to the target. */
    public int held() {
        return held;
    }

    /** Returns how often a forwarder has begun to wait at its port. */
    int receives() {
        return receives;
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static byte[] copy(ByteBuffer payload) {
        byte[] bytes = new byte[payload.remaining()];
        payload.duplicate().get(bytes);
        return bytes;
    }

    @Override
    public Port bind(TunnelAddress local) {
        port = new MemoryPort(local);
        return port;
    }

    @Override
    public <T> Poller<T> openPoller() {
        return new MemoryPoller<>();
    }

    @Override
    public void startReader(String name, Runnable reader) {
        held++;
        world.spawn(name, () -> {
            reader.run();
            held--;
        });
    }

    /** Waits and wakes up like a selector, in virtual time. */
    private class Waiter implements Closeable {
        private Pending<Boolean> woken = world.pending();
        private boolean open = true;

        void await(long timeoutMs) {
            woken.await(timeoutMs == 0 ? Duration.ofDays(1) : Duration.ofMillis(timeoutMs));
            woken = world.pending();
        }

        public void wakeup() {
            woken.complete(true);
        }

        public boolean isOpen() {
            return open;
        }

        @Override
        public void close() {
            open = false;
            wakeup();
        }
    }

    private final class MemoryPort extends Waiter implements Port {
        final Queue<Map.Entry<UdpSockets.Flow, ByteBuffer>> requests = new ArrayDeque<>();
        private final TunnelAddress address;

        MemoryPort(TunnelAddress address) {
            this.address = address;
        }

        @Override
        public TunnelAddress address() {
            return address;
        }

        @Override
        public void receive(long timeoutMs, BiConsumer<UdpSockets.Flow, ByteBuffer> sink) {
            receives++;
            await(timeoutMs);
            while (isOpen() && !requests.isEmpty()) {
                Map.Entry<UdpSockets.Flow, ByteBuffer> request = requests.remove();
                sink.accept(request.getKey(), request.getValue());
            }
        }

        @Override
        public boolean send(ByteBuffer payload, UdpSockets.Flow to) {
            if (isOpen()) {
                deliveries.accept(to.client(), copy(payload));
            }
            return isOpen();
        }
    }

    private final class MemoryPoller<T> extends Waiter implements Poller<T> {
        final Map<EchoSocket<T>, T> sockets = new LinkedHashMap<>();

        @Override
        public TargetSocket<T> connect(SocketAddress target) {
            held++;
            return new EchoSocket<>(this, loopback(++lastSourcePort));
        }

        @Override
        public List<T> select(long timeoutMs) {
            if (isOpen() && readable().isEmpty()) {
                await(timeoutMs);
            }
            if (!isOpen()) {
                throw new ClosedSelectorException();
            }
            return readable();
        }

        private List<T> readable() {
            return sockets.entrySet().stream()
                    .filter(entry -> entry.getKey().isReadable())
                    .map(Map.Entry::getValue)
                    .toList();
        }
    }

    private final class EchoSocket<T> implements TargetSocket<T> {
        private final MemoryPoller<T> poller;
        private final InetSocketAddress source;
        private final Queue<byte[]> responses = new ArrayDeque<>();
        private boolean refused;

        EchoSocket(MemoryPoller<T> poller, InetSocketAddress source) {
            this.poller = poller;
            this.source = source;
        }

        boolean isReadable() {
            return refused || !responses.isEmpty();
        }

        @Override
        public void register(T attachment) {
            poller.sockets.put(this, attachment);
        }

        @Override
        public SocketAddress localAddress() {
            return source;
        }

        @Override
        public boolean send(ByteBuffer payload) throws IOException {
            throwIfRefused();
            if (serverRuns) {
                deliveries.accept(source, copy(payload));
                responses.add(copy(payload));
            } else {
                refused = true;
            }
            poller.wakeup();
            return true;
        }

        @Override
        public boolean receive(ByteBuffer buffer) throws IOException {
            if (!poller.sockets.containsKey(this) || !isReadable()) {
                return false;
            }
            throwIfRefused();
            buffer.put(responses.remove());
            return true;
        }

        /** An ICMP error fails the socket's next operation. */
        private void throwIfRefused() throws PortUnreachableException {
            if (refused) {
                refused = false;
                throw new PortUnreachableException();
            }
        }

        @Override
        public void close() {
            poller.sockets.remove(this);
            held--;
        }
    }
}
