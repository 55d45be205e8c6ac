package dev.starling.net.tunnel;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.sockets.udp.NioPort;
import dev.starling.internal.sockets.udp.SelectorPorts;
import dev.starling.internal.sockets.udp.SocketPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The local port of a UDP tunnel. One thread receives, and any thread may send or close.
 *
 * <p>A forwarded UDP port on {@code 0.0.0.0} or {@code [::]} responds from the address that the client has used; the exceptions are
 * link-local addresses, and the first datagrams to an address that the machine has just gained.
 */
final class ForwardedPort implements UdpSockets.Port, UdpPort.Receiver {
    private static final int READS_PER_BURST = 64;

    private final SelectorPorts ports;
    private final SocketPort port;
    private final TunnelAddress address;
    private final List<NioPort> readable = new ArrayList<>();
    private BiConsumer<UdpSockets.Flow, ByteBuffer> sink = (flow, payload) -> {};
    private @Nullable NioPort reading;

    /** This and the following field are guarded by this object. */
    private final byte[] outgoing = new byte[UdpTunnels.BUFFER_BYTES];

    private boolean dropped;

    ForwardedPort(InetSocketAddress local, int bufferBytes) throws IOException {
        ports = new SelectorPorts(UdpTunnels.BUFFER_BYTES, READS_PER_BURST);
        try {
            port = ports.open(local, bufferBytes, this);
        } catch (IOException | RuntimeException e) {
            ports.close();
            throw e;
        }
        address = TunnelAddress.of(
                        new InetSocketAddress(local.getAddress(), port.local().port()))
                .asUdp();
    }

    @Override
    public TunnelAddress address() {
        return address;
    }

    @Override
    public boolean isListening() {
        return true;
    }

    @Override
    public void receive(long timeoutMs, BiConsumer<UdpSockets.Flow, ByteBuffer> into) throws IOException {
        sink = into;
        try {
            ports.select(timeoutMs == 0 ? Env.NEVER : TimeUnit.MILLISECONDS.toNanos(timeoutMs), readable);
            for (NioPort socket : readable) {
                reading = socket;
                socket.readBurst();
            }
        } catch (ClosedSelectorException closed) {
            // The port has been closed, which ends the caller's loop.
        }
    }

    @Override
    public void wakeup() {
        ports.wakeup();
    }

    @Override
    public void received(Endpoint from, @Nullable IpAddress to, byte[] datagram, int length) {
        InetSocketAddress client = Objects.requireNonNull(reading).sender();
        sink.accept(new UdpSockets.Flow(client, to), ByteBuffer.wrap(Arrays.copyOf(datagram, length)));
    }

    @Override
    public void readFailed() {
        // The error concerns an earlier response, and not the one that another thread may be sending.
    }

    @Override
    public synchronized boolean send(ByteBuffer payload, UdpSockets.Flow to) {
        int length = payload.remaining();
        if (length > outgoing.length) {
            return false;
        }
        payload.get(payload.position(), outgoing, 0, length);
        dropped = false;
        port.socketFor(to.destination()).send(to.client(), outgoing, length, length);
        return !dropped;
    }

    @Override
    public synchronized void sendFailed() {
        dropped = true;
    }

    @Override
    public boolean isOpen() {
        return ports.isOpen();
    }

    @Override
    public void close() {
        port.close();
        ports.close();
    }
}
