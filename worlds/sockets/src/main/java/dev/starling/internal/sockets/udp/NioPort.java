package dev.starling.internal.sockets.udp;

import dev.starling.core.IpAddress;
import dev.starling.internal.host.errno.Errno;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import org.jspecify.annotations.Nullable;

/**
 * A UDP port on a socket of the JDK. Each datagram needs a system call, until the port has sent so many batches that it sets up
 * {@link SegmentOffload}.
 */
public class NioPort extends ChannelPort {
    /** Setting up the offload takes up to 100 ms of CPU time, which only a busy port saves again. */
    private static final int BATCHES_BEFORE_OFFLOAD = 200;

    protected final DatagramChannel channel;
    private final UdpPorts ports;
    private final UdpCounters counts;
    private volatile @Nullable DestinationPeek peek;
    private volatile @Nullable SegmentOffload offload;

    /** The batches that remain until the offload is set up, or 0. */
    private int batchesLeft;

    /** Takes over a bound, non-blocking socket. */
    protected NioPort(DatagramChannel channel, boolean offload, Receiver receiver, UdpPorts ports) throws IOException {
        super((InetSocketAddress) channel.getLocalAddress(), receiver, ports);
        this.channel = channel;
        this.ports = ports;
        counts = ports.counts;
        batchesLeft = offload ? BATCHES_BEFORE_OFFLOAD : 0;
    }

    @Override
    protected final void sharePort(boolean shared) throws IOException {
        UdpChannels.sharePort(channel, shared);
    }

    /** The JDK has no {@code IPV6_V6ONLY}. */
    @Override
    final boolean covers(IpAddress ip) {
        return ip.v4() || !local().ip().v4();
    }

    @Override
    protected void findDestinations() {
        peek = new DestinationPeek(local());
    }

    @Override
    public boolean forbidsFragmentation() {
        return false;
    }

    /** Passes one burst of datagrams to the receiver, and returns whether more may be waiting. */
    public final boolean readBurst() {
        try {
            for (int i = 0; i < ports.readsPerBurst; i++) {
                if (!channel.isOpen() || !read()) {
                    return false;
                }
            }
            return channel.isOpen();
        } finally {
            receiver.burstEnded();
        }
    }

    private boolean read() {
        DestinationPeek next = peek;
        IpAddress to = next == null ? destination : next.next().orElse(null);
        ByteBuffer buffer = ports.receiveBuffer.clear();
        InetSocketAddress sender;
        try {
            sender = (InetSocketAddress) channel.receive(buffer);
        } catch (ClosedChannelException closedMeanwhile) {
            return false;
        } catch (IOException pendingError) {
            counts.add(UdpCounter.RECEIVE_FAILED);
            receiver.readFailed();
            return false;
        }
        if (sender == null) {
            return false;
        }
        int length = buffer.position();
        buffer.get(0, datagram, 0, length);
        deliver(sender, to, length);
        return true;
    }

    @Override
    public void send(InetSocketAddress to, byte[] batch, int length, int segmentBytes) {
        if (length > segmentBytes && !isBacklogged() && sendSegmented(to, batch, length, segmentBytes)) {
            return;
        }
        int at = 0;
        do {
            int bytes = Math.min(segmentBytes, length - at);
            if (isBacklogged() || !trySend(to, batch, at, bytes)) {
                onSendBufferFull(to, batch, at, bytes);
            }
            at += bytes;
        } while (at < length);
    }

    private boolean sendSegmented(InetSocketAddress to, byte[] batch, int length, int segmentBytes) {
        if (batchesLeft > 0 && --batchesLeft == 0 && SegmentOffload.isPossible()) {
            Thread.ofPlatform()
                    .daemon()
                    .name("starling-offload")
                    .start(() -> offload =
                            SegmentOffload.of(channel, local(), counts).orElse(null));
        }
        SegmentOffload segments = offload;
        return segments != null && segments.send(to, batch, length, segmentBytes);
    }

    /** Sends or drops a datagram, or returns false if the send buffer is full. */
    protected boolean trySend(InetSocketAddress to, byte[] array, int offset, int length) {
        SegmentOffload segments = offload;
        if (segments != null) {
            segments.switchOff();
        }
        ByteBuffer content = length <= ports.sendBuffer.capacity()
                ? ports.sendBuffer.clear().put(array, offset, length).flip()
                : ByteBuffer.wrap(array, offset, length);
        try {
            if (channel.send(content, to) < length) {
                return false;
            }
            counts.add(UdpCounter.SENT);
            counts.add(UdpCounter.SENT_BYTES, length);
        } catch (ClosedChannelException closed) {
            onSendAfterClose();
        } catch (IOException e) {
            drop(to.getPort() == 0 || isUnreachable(e) ? UdpCounter.SEND_UNREACHABLE : UdpCounter.SEND_FAILED);
        } catch (UnsupportedAddressTypeException wrongFamily) {
            drop(UdpCounter.SEND_UNREACHABLE);
        }
        return true;
    }

    private static boolean isUnreachable(IOException e) {
        Errno errno = Errno.of(e);
        return errno == Errno.ENETUNREACH || errno == Errno.EHOSTUNREACH || errno == Errno.ECONNREFUSED;
    }

    private void drop(UdpCounter reason) {
        counts.add(reason);
        receiver.sendFailed();
    }

    /** Drops a datagram. A subclass may queue it instead. */
    protected void onSendBufferFull(InetSocketAddress to, byte[] array, int offset, int length) {
        drop(UdpCounter.SEND_WOULD_BLOCK);
    }

    /** Returns whether a subclass has queued datagrams, which new ones must not overtake. */
    protected boolean isBacklogged() {
        return false;
    }

    protected void onSendAfterClose() {
        drop(UdpCounter.SEND_FAILED);
    }

    @Override
    protected void closeSocket() {
        DestinationPeek next = peek;
        if (next != null) {
            next.close();
        }
        UdpChannels.close(channel);
    }
}
