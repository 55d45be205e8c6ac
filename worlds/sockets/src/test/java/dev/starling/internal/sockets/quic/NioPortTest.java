package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.host.quic.QuicAddress;
import dev.starling.internal.sockets.loop.DriverLoop;
import dev.starling.internal.sockets.tcp.IoLoops;
import dev.starling.internal.sockets.tcp.LinkOptions;
import dev.starling.internal.sockets.tcp.SocketLinkDriver;
import dev.starling.internal.sockets.udp.NioPort;
import dev.starling.internal.sockets.udp.UdpChannels;
import dev.starling.internal.sockets.udp.WorldClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A port on the JDK's socket whose send buffer is full. */
@Tag("system")
@Timeout(30)
final class NioPortTest implements UdpPort.Receiver {
    private static final int DATAGRAM_BYTES = 1200;

    private final IoLoops loops =
            IoLoops.open(LinkOptions.DEFAULT.loops(1).epoll(false), WorldClock.system(), (text, cause) -> {});
    private final SocketLinkDriver links = loops.driver();
    private final SocketEnvironment environment = new SocketEnvironment(links);

    /** The number of datagrams that the send buffer still accepts. */
    private final AtomicInteger capacity = new AtomicInteger();

    private final AtomicInteger bursts = new AtomicInteger();
    private final AtomicInteger failedSends = new AtomicInteger();
    private final BlockingQueue<Integer> firstBytes = new LinkedBlockingQueue<>();
    private final DatagramChannel channel;
    private final NioPort port;

    NioPortTest() throws IOException {
        channel = UdpChannels.bind(new InetSocketAddress("127.0.0.1", 0), SocketEnvironment.SOCKET_BUFFER_BYTES, false);
        port = environment.call(() -> {
            try {
                return new NettyNioPort(channel, SocketEnvironment.SOCKET_BUFFER_BYTES, this, environment) {
                    @Override
                    protected boolean trySend(InetSocketAddress to, byte[] array, int offset, int length) {
                        return capacity.getAndUpdate(left -> Math.max(0, left - 1)) > 0
                                && super.trySend(to, array, offset, length);
                    }
                };
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @AfterEach
    void close() {
        environment.call(() -> {
            port.close();
            return port;
        });
        links.close();
        loops.close();
    }

    private void sendToItself(byte[] batch, int segmentBytes) {
        port.send(null, port.local(), batch, batch.length, segmentBytes);
    }

    private void awaitPoll() throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        ((DriverLoop) environment.loop()).afterNextPoll(done);
        done.await();
    }

    /** Only a native call can tell the destination, and linking it would stall all connections of the loop. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux receives at 127.0.0.2.")
    void a_wildcard_port_does_not_ask_the_system_for_the_destination_of_a_datagram() throws InterruptedException {
        BlockingQueue<Optional<IpAddress>> destinations = new LinkedBlockingQueue<>();
        UdpPort.Receiver listener = new UdpPort.Receiver() {
            @Override
            public boolean isListening() {
                return true;
            }

            @Override
            public void received(Endpoint from, @Nullable IpAddress to, byte[] datagram, int length) {
                destinations.add(Optional.ofNullable(to));
            }
        };
        UdpPort wildcard =
                environment.call(() -> environment.open(new QuicAddress(Endpoint.parse("0.0.0.0:0"), ""), listener));
        try {
            Endpoint unlisted = Endpoint.parse("127.0.0.2:" + wildcard.local().port());
            capacity.set(1);
            environment.loop().execute(() -> port.send(null, unlisted, new byte[1], 1, 1));
            assertThat(destinations.take()).isEmpty();
        } finally {
            environment.loop().execute(wildcard::close);
        }
    }

    @Test
    void queued_datagrams_leave_in_order_and_the_event_loop_is_idle_afterwards() throws InterruptedException {
        environment.loop().execute(() -> {
            capacity.set(1);
            byte[] batch = {1, 2, 3};
            sendToItself(batch, 1);
            // The caller reuses its array, and a new datagram must not overtake the queue.
            batch[1] = 0;
            capacity.set(1);
            sendToItself(new byte[] {4}, 1);
        });
        assertThat(List.of(firstBytes.take(), firstBytes.take())).containsExactly(1, 2);
        capacity.set(2);
        assertThat(List.of(firstBytes.take(), firstBytes.take())).containsExactly(3, 4);

        awaitPoll();
        int before = bursts.get();
        for (int i = 0; i < 5; i++) {
            awaitPoll();
        }
        assertThat(bursts).hasValue(before);
        assertThat(failedSends).hasValue(0);
    }

    @Test
    void the_queue_is_bounded_and_a_dropped_send_is_reported() throws InterruptedException {
        environment.loop().execute(() -> {
            for (int bytes = 0; bytes <= SocketEnvironment.SOCKET_BUFFER_BYTES; bytes += DATAGRAM_BYTES) {
                sendToItself(new byte[DATAGRAM_BYTES], DATAGRAM_BYTES);
            }
        });
        awaitPoll();
        assertThat(failedSends).hasPositiveValue();
    }

    @Override
    public void received(Endpoint from, IpAddress to, byte[] datagram, int length) {
        firstBytes.add((int) datagram[0]);
    }

    @Override
    public void burstEnded() {
        bursts.incrementAndGet();
    }

    @Override
    public void sendFailed() {
        failedSends.incrementAndGet();
    }

    @Override
    public void failed() {}
}
