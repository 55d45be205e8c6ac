package dev.starling.internal.sockets.quic;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.platform.Platform;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoOps;
import io.netty.channel.nio.NioSelectableChannelIoHandle;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * A UDP port on a socket of the JDK, which needs a system call for each datagram. It registers with the event loop directly, because a
 * Netty channel would add a pooled buffer, a promise and a pass through its pipeline to each of them.
 */
final class NioPort extends ChannelPort {
    /** The system call of {@link DatagramChannel#send}. Tests replace it, because a send buffer never fills on loopback. */
    interface Sender {
        int send(ByteBuffer content, InetSocketAddress to) throws IOException;
    }

    /** The estimated memory of a queued datagram besides its content. */
    private static final int QUEUE_ENTRY_BYTES = 64;

    private record Unsent(ByteBuffer content, InetSocketAddress to) {}

    private final DatagramChannel channel;
    private final Sender socket;
    private final IoRegistration registration;
    private final boolean forbidsFragmentation;
    private final boolean cappedBuffers;

    /** Holds one datagram during a system call, in either direction. */
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(datagram.length);

    /** The datagrams for which the socket's send buffer has had no room. */
    private final Queue<Unsent> unsent = new ArrayDeque<>();

    private int unsentBytes;

    /** Takes over a bound channel. */
    NioPort(DatagramChannel channel, Receiver receiver, SocketEnvironment environment) throws IOException {
        this(channel, channel::send, receiver, environment);
    }

    NioPort(DatagramChannel channel, Sender socket, Receiver receiver, SocketEnvironment environment)
            throws IOException {
        super((InetSocketAddress) channel.getLocalAddress(), receiver, environment);
        this.channel = channel;
        this.socket = socket;
        channel.configureBlocking(false);
        boolean receiveBuffer = enlarge(StandardSocketOptions.SO_RCVBUF);
        boolean sendBuffer = enlarge(StandardSocketOptions.SO_SNDBUF);
        cappedBuffers = !receiveBuffer || !sendBuffer;
        forbidsFragmentation = !Platform.current().dontFragmentTrustsIcmp()
                && setIfSupported(ExtendedSocketOptions.IP_DONTFRAGMENT, true);
        // On the loop, the registration completes before it returns.
        registration =
                environment.io().register(new Events()).syncUninterruptibly().getNow();
        registration.submit(NioIoOps.READ);
    }

    /** Binds a socket as {@link SocketEnvironment#bindPort} describes. */
    static ChannelPort bind(InetSocketAddress address, boolean shared, Receiver receiver, SocketEnvironment environment)
            throws IOException {
        DatagramChannel channel = DatagramChannel.open(
                address.getAddress() instanceof Inet4Address
                        ? StandardProtocolFamily.INET
                        : StandardProtocolFamily.INET6);
        try {
            if (shared) {
                setShared(channel, true);
            }
            channel.bind(address);
            if (shared) {
                setShared(channel, false);
            }
            return new NioPort(channel, receiver, environment);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static void setShared(DatagramChannel channel, boolean shared) throws IOException {
        boolean reusePort = channel.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT);
        channel.setOption(reusePort ? StandardSocketOptions.SO_REUSEPORT : StandardSocketOptions.SO_REUSEADDR, shared);
    }

    @Override
    void sharePort(boolean shared) throws IOException {
        setShared(channel, shared);
    }

    /** Enlarges a socket buffer, and returns whether that succeeded. Linux caps it silently. */
    private boolean enlarge(SocketOption<Integer> size) throws IOException {
        return setIfSupported(size, SOCKET_BUFFER_BYTES) && channel.getOption(size) >= SOCKET_BUFFER_BYTES;
    }

    private <T> boolean setIfSupported(SocketOption<T> option, T value) {
        try {
            channel.setOption(option, value);
            return true;
        } catch (IOException | UnsupportedOperationException unsupported) {
            // Sandboxes such as gVisor lack some options, and the BSDs refuse large buffers. QUIC works without them.
            return false;
        }
    }

    @Override
    public boolean forbidsFragmentation() {
        return forbidsFragmentation;
    }

    @Override
    public boolean hasCappedBuffers() {
        return cappedBuffers;
    }

    @Override
    public void send(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes) {
        if (unsentBytes > SOCKET_BUFFER_BYTES || Math.min(length, segmentBytes) > buffer.capacity()) {
            receiver.sendFailed();
            return;
        }
        InetSocketAddress remote = addresses.socketAddress(to);
        for (int at = 0; at < length; at += segmentBytes) {
            int bytes = Math.min(segmentBytes, length - at);
            if (unsentBytes > 0 || !trySend(buffer.clear().put(batch, at, bytes).flip(), remote)) {
                unsent.add(new Unsent(ByteBuffer.wrap(Arrays.copyOfRange(batch, at, at + bytes)), remote));
                unsentBytes += bytes + QUEUE_ENTRY_BYTES;
                registration.submit(NioIoOps.READ_AND_WRITE);
            }
        }
    }

    /** Sends or drops a datagram, or returns false if the send buffer is full. */
    private boolean trySend(ByteBuffer content, InetSocketAddress to) {
        try {
            return socket.send(content, to) > 0;
        } catch (ClosedChannelException closed) {
            // The receiver is in the middle of a send, so it is notified later.
            environment.loop().execute(this::onSocketClosed);
        } catch (IOException | UnsupportedAddressTypeException refused) {
            receiver.sendFailed();
        }
        return true;
    }

    private void sendQueued() {
        for (Unsent next = unsent.peek(); next != null; next = unsent.peek()) {
            if (!trySend(next.content(), next.to())) {
                return;
            }
            unsent.remove();
            unsentBytes -= next.content().capacity() + QUEUE_ENTRY_BYTES;
        }
        registration.submit(NioIoOps.READ);
    }

    private void readBurst() throws IOException {
        try {
            for (int i = 0; i < READS_PER_BURST && channel.isOpen(); i++) {
                InetSocketAddress sender = (InetSocketAddress) channel.receive(buffer.clear());
                if (sender == null) {
                    return;
                }
                int length = buffer.position();
                buffer.get(0, datagram, 0, length);
                deliver(sender, length);
            }
        } finally {
            receiver.burstEnded();
        }
    }

    @Override
    void closeSocket() {
        registration.cancel();
        unsent.clear();
        unsentBytes = 0;
        try {
            channel.close();
        } catch (IOException e) {
            environment.failed("cannot close the QUIC socket at " + local(), e);
        }
    }

    private final class Events extends NioSelectableChannelIoHandle<DatagramChannel> {
        Events() {
            super(NioPort.this.channel);
        }

        @Override
        protected void handle(DatagramChannel ready, SelectionKey key) {
            try {
                if (key.isWritable()) {
                    sendQueued();
                }
                readBurst();
            } catch (IOException | RuntimeException | Error e) {
                onReadFailed(e);
            }
        }

        @Override
        public void close() {
            onSocketClosed();
        }
    }
}
