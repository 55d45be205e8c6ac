package dev.starling.internal.sockets.quic;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/** A path on loopback that takes its time and loses packets, both ways: each by a draw from the seed. */
final class LossyPath implements AutoCloseable {
    private static final int PACKET_BYTES_MAX = 2048;
    private static final int BUFFER_BYTES = 4 << 20;

    private final SocketAddress to;
    private volatile double loss;
    private final long delayNs;
    private final Random draws;
    private final DatagramSocket near = socket();
    /** Each who sends here has a socket of his own towards the other end. */
    private final Map<SocketAddress, DatagramSocket> far = new ConcurrentHashMap<>();

    private final Set<Integer> farPorts = ConcurrentHashMap.newKeySet();
    /** The sender of the datagrams with which {@link #drain} marks the end of each socket's queue. */
    private final DatagramSocket marker = socket();

    private final Semaphore marks = new Semaphore(0);
    private final Set<ByteBuffer> neverComing = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService late = Executors.newSingleThreadScheduledExecutor();
    volatile int mtu = PACKET_BYTES_MAX;

    /** The size of the largest datagram that has passed. */
    final AtomicInteger largestBytes = new AtomicInteger();

    final AtomicInteger lost = new AtomicInteger();

    LossyPath(int port, double loss, Duration delay, long seed) throws IOException {
        to = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        this.loss = loss;
        delayNs = delay.toNanos();
        draws = new Random(seed);
        forward(near, from -> far.computeIfAbsent(from, this::begin), from -> to, () -> this.loss);
    }

    private static DatagramSocket socket() throws SocketException {
        DatagramSocket made = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        made.setReceiveBufferSize(BUFFER_BYTES);
        return made;
    }

    /** Returns a socket with a port that the server has not seen, although the kernel may assign a closed one again. */
    private DatagramSocket farSocket() throws SocketException {
        DatagramSocket made = socket();
        while (!farPorts.add(made.getLocalPort())) {
            made.close();
            made = socket();
        }
        return made;
    }

    int port() {
        return near.getLocalPort();
    }

    private DatagramSocket begin(SocketAddress client) {
        try {
            DatagramSocket made = farSocket();
            forward(made, from -> near, from -> client, () -> loss);
            return made;
        } catch (SocketException e) {
            throw new IllegalStateException(e);
        }
    }

    /** From now on nothing passes. */
    void cut() {
        loss = 1;
    }

    /** Waits until every datagram that has been sent to the path has been either dropped or accepted for delivery. */
    void drain() throws IOException, InterruptedException {
        for (DatagramSocket socket :
                Stream.concat(Stream.of(near), far.values().stream()).toList()) {
            marker.send(new DatagramPacket(new byte[1], 1, socket.getLocalSocketAddress()));
            marks.acquire();
        }
    }

    /** Ends all loss, except for copies of what was lost. */
    void restore() {
        loss = 0;
    }

    /** Gives each client a new address towards the server, as a NAT does that has lost its mappings. */
    void rebind() {
        far.values().forEach(DatagramSocket::close);
        far.clear();
    }

    /** Gives each client a new address, and returns the action that gives it the previous one back. */
    Runnable rebindForAWhile() {
        Map<SocketAddress, DatagramSocket> previous = Map.copyOf(far);
        far.clear();
        return () ->
                previous.forEach((client, socket) -> far.put(client, socket).close());
    }

    private interface Way<T> {
        T of(SocketAddress from);
    }

    private void forward(
            DatagramSocket in, Way<DatagramSocket> through, Way<SocketAddress> towards, DoubleSupplier losses) {
        Thread.ofPlatform().daemon().start(() -> {
            byte[] buffer = new byte[PACKET_BYTES_MAX];
            while (!in.isClosed()) {
                try {
                    DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                    in.receive(packet);
                    byte[] bytes = Arrays.copyOf(buffer, packet.getLength());
                    SocketAddress from = packet.getSocketAddress();
                    if (from.equals(marker.getLocalSocketAddress())) {
                        marks.release();
                        continue;
                    }
                    send(
                            through.of(from),
                            new DatagramPacket(bytes, bytes.length, towards.of(from)),
                            losses.getAsDouble());
                } catch (IOException | RejectedExecutionException closed) {
                    return;
                }
            }
        });
    }

    private void send(DatagramSocket out, DatagramPacket packet, double share) {
        boolean drop;
        synchronized (draws) {
            drop = draws.nextDouble() < share;
        }
        ByteBuffer bytes = ByteBuffer.wrap(packet.getData());
        if (share == 1) {
            neverComing.add(bytes);
        }
        if (drop || packet.getLength() > mtu || neverComing.contains(bytes)) {
            lost.incrementAndGet();
            return;
        }
        largestBytes.accumulateAndGet(packet.getLength(), Math::max);
        late.schedule(
                () -> {
                    try {
                        out.send(packet);
                    } catch (IOException closed) {
                        // The test is over.
                    }
                },
                delayNs,
                TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        late.shutdownNow();
        near.close();
        marker.close();
        far.values().forEach(DatagramSocket::close);
    }
}
