package dev.starling.internal.sockets.quic;

import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.sockets.udp.ChannelPort;
import dev.starling.internal.sockets.udp.NioPort;
import dev.starling.internal.sockets.udp.UdpChannels;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoOps;
import io.netty.channel.nio.NioSelectableChannelIoHandle;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import jdk.net.ExtendedSocketOptions;

/**
 * A {@link NioPort} on one of Netty's loops, which queues what the socket has no room for. It registers with the loop directly, because a
 * Netty channel would add a pooled buffer, a promise and a pass through its pipeline to each datagram.
 */
class NettyNioPort extends NioPort {
    /** The estimated memory of a queued datagram besides its content. */
    private static final int QUEUE_ENTRY_BYTES = 64;

    private record Unsent(byte[] content, InetSocketAddress to) {}

    private final SocketEnvironment environment;
    private final int bufferBytes;
    private final IoRegistration registration;
    private final boolean forbidsFragmentation;
    private final boolean cappedBuffers;
    private final Queue<Unsent> unsent = new ArrayDeque<>();
    private int unsentBytes;

    /** Takes over a bound, non-blocking socket, for which {@code bufferBytes} were requested. */
    NettyNioPort(DatagramChannel channel, int bufferBytes, Receiver receiver, SocketEnvironment environment)
            throws IOException {
        super(channel, QuicSwitch.isOffloadOn(), receiver, environment);
        this.environment = environment;
        this.bufferBytes = bufferBytes;
        cappedBuffers = channel.getOption(StandardSocketOptions.SO_RCVBUF) < bufferBytes
                || channel.getOption(StandardSocketOptions.SO_SNDBUF) < bufferBytes;
        forbidsFragmentation = !Platform.current().dontFragmentTrustsIcmp()
                && UdpChannels.setIfSupported(channel, ExtendedSocketOptions.IP_DONTFRAGMENT, true);
        // On the loop, the registration completes before it returns.
        registration =
                environment.io().register(new Events()).syncUninterruptibly().getNow();
        registration.submit(NioIoOps.READ);
    }

    /** Binds a socket as {@link SocketEnvironment#bindSocket} describes. */
    static ChannelPort bind(
            InetSocketAddress address,
            int bufferBytes,
            boolean shared,
            Receiver receiver,
            SocketEnvironment environment)
            throws IOException {
        DatagramChannel channel = UdpChannels.bind(address, bufferBytes, shared);
        try {
            return new NettyNioPort(channel, bufferBytes, receiver, environment);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** Linking the native call would stall all connections of the loop for up to 100 ms. An {@link EpollPort} does without it too. */
    @Override
    protected void findDestinations() {}

    @Override
    public boolean forbidsFragmentation() {
        return forbidsFragmentation;
    }

    @Override
    public boolean hasCappedBuffers() {
        return cappedBuffers;
    }

    @Override
    public void send(InetSocketAddress to, byte[] batch, int length, int segmentBytes) {
        if (unsentBytes > bufferBytes) {
            receiver.sendFailed();
        } else {
            super.send(to, batch, length, segmentBytes);
        }
    }

    @Override
    protected boolean isBacklogged() {
        return unsentBytes > 0;
    }

    @Override
    protected void onSendBufferFull(InetSocketAddress to, byte[] array, int offset, int length) {
        unsent.add(new Unsent(Arrays.copyOfRange(array, offset, offset + length), to));
        unsentBytes += length + QUEUE_ENTRY_BYTES;
        registration.submit(NioIoOps.READ_AND_WRITE);
    }

    private void sendQueued() {
        for (Unsent next = unsent.peek(); next != null; next = unsent.peek()) {
            if (!trySend(next.to(), next.content(), 0, next.content().length)) {
                return;
            }
            unsent.remove();
            unsentBytes -= next.content().length + QUEUE_ENTRY_BYTES;
        }
        registration.submit(NioIoOps.READ);
    }

    /** The receiver is in the middle of a send, so it is notified later. */
    @Override
    protected void onSendAfterClose() {
        environment.loop().execute(() -> onSocketClosed(environment::failed));
    }

    @Override
    protected void closeSocket() {
        registration.cancel();
        unsent.clear();
        unsentBytes = 0;
        super.closeSocket();
    }

    private final class Events extends NioSelectableChannelIoHandle<DatagramChannel> {
        Events() {
            super(NettyNioPort.this.channel);
        }

        @Override
        protected void handle(DatagramChannel ready, SelectionKey key) {
            try {
                if (key.isWritable()) {
                    sendQueued();
                }
                readBurst();
            } catch (RuntimeException | Error e) {
                environment.failed("error on the QUIC socket at " + local(), e);
            }
        }

        @Override
        public void close() {
            onSocketClosed(environment::failed);
        }
    }
}
