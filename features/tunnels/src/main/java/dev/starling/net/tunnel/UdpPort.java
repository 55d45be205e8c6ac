package dev.starling.net.tunnel;

import dev.starling.core.IpAddress;
import dev.starling.internal.sockets.udp.ReplySockets;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The local port of a UDP tunnel. One thread receives, and any thread may send or close.
 *
 * <p>A forwarded UDP port on {@code 0.0.0.0} or {@code [::]} responds from the address that the client has used; the exceptions are
 * link-local addresses, and the first datagrams to an address that the machine has just gained.
 */
final class UdpPort implements UdpSockets.Port {
    /** The number of datagrams that are read from one socket before the others have their turn. */
    private static final int TURN_DATAGRAMS = 64;

    /** A client's socket, and the local address to which it sends. */
    record Flow(SocketAddress client, IpAddress destination) {}

    private final TunnelAddress address;
    private final Selector selector;
    private final ReplySockets sockets;
    private final ByteBuffer buffer = ByteBuffer.allocate(UdpTunnels.BUFFER_BYTES);

    /** Takes over a bound socket. */
    UdpPort(DatagramChannel channel) throws IOException {
        address = TunnelAddress.of(channel.getLocalAddress()).asUdp();
        channel.configureBlocking(false);
        selector = Selector.open();
        channel.register(selector, SelectionKey.OP_READ);
        sockets = new ReplySockets(channel, added -> {
            added.register(selector, SelectionKey.OP_READ);
            selector.wakeup();
        });
    }

    @Override
    public TunnelAddress address() {
        return address;
    }

    /** Waits for datagrams, without a limit if the timeout is 0, and passes on those that have arrived. */
    @Override
    public void receive(long timeoutMs, BiConsumer<Flow, ByteBuffer> sink) throws IOException {
        List<DatagramChannel> ready = new ArrayList<>();
        try {
            selector.select(key -> ready.add((DatagramChannel) key.channel()), timeoutMs);
            for (DatagramChannel channel : ready) {
                read(channel, sink);
            }
        } catch (ClosedSelectorException | ClosedChannelException | CancelledKeyException closed) {
            // The port has been closed, which ends the caller's loop.
        }
    }

    private void read(DatagramChannel channel, BiConsumer<Flow, ByteBuffer> sink) throws IOException {
        for (int turn = 0; turn < TURN_DATAGRAMS; turn++) {
            IpAddress destination = sockets.nextDestination(channel);
            SocketAddress client = channel.receive(buffer.clear());
            if (client == null) {
                return;
            }
            sink.accept(
                    new Flow(client, destination), ByteBuffer.wrap(Arrays.copyOf(buffer.array(), buffer.position())));
        }
    }

    /** Sends a datagram without blocking, and returns false if it was dropped. */
    @Override
    public boolean send(ByteBuffer payload, Flow to) {
        try {
            return sockets.from(to.destination()).send(payload.duplicate(), to.client()) == payload.remaining();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public boolean isOpen() {
        return selector.isOpen();
    }

    @Override
    public void close() {
        sockets.close();
        LocalSockets.close(selector);
    }
}
