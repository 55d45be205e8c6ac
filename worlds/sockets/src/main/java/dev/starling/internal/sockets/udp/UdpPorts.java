package dev.starling.internal.sockets.udp;

import dev.starling.internal.host.listen.UdpPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/** Opens the UDP ports of one loop, and holds the buffers and counters that they share. A subclass registers their sockets with that loop. */
public abstract class UdpPorts {
    final UdpCounters counts = new UdpCounters();
    final EndpointCache endpoints = new EndpointCache();
    final int readsPerBurst;

    /** The datagram that a receiver is given. The extra byte lets it recognize one that is too long. */
    final byte[] datagram;

    final ByteBuffer receiveBuffer;
    final ByteBuffer sendBuffer;

    /**
     * Allocates the buffers.
     *
     * @param readsPerBurst the datagrams that are read from one socket before the others have their turn
     */
    protected UdpPorts(int datagramBytesMax, int readsPerBurst) {
        this.readsPerBurst = readsPerBurst;
        datagram = new byte[datagramBytesMax + 1];
        receiveBuffer = ByteBuffer.allocateDirect(datagram.length);
        sendBuffer = ByteBuffer.allocateDirect(datagramBytesMax);
    }

    /**
     * Binds a port.
     *
     * @param bufferBytes the requested kernel buffer size for each direction
     */
    public final SocketPort open(InetSocketAddress local, int bufferBytes, UdpPort.Receiver receiver)
            throws IOException {
        return local.getAddress().isAnyLocalAddress() && receiver.isListening()
                ? new WildcardListener(local, bufferBytes, receiver, this)
                : bindSocket(local, bufferBytes, /* shared= */ false, receiver);
    }

    /** Binds one socket. If it is {@code shared}, its port may be that of another one for which {@link ChannelPort#sharePort} holds. */
    protected abstract ChannelPort bindSocket(
            InetSocketAddress local, int bufferBytes, boolean shared, UdpPort.Receiver receiver) throws IOException;

    /** Runs a task that binds or closes sockets. May be called from any thread. */
    protected abstract void execute(Runnable task);
}
