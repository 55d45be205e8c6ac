import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.SegmentedDatagramPacket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Measures a lower bound for the CPU time of a QUIC in Java. It protects packets as in RFC 9001 section 5, sends them in
 * batches on loopback, and removes the protection. The receiver acknowledges each batch. There are no frames, no loss
 * recovery and no application threads.
 *
 * <p>With a {@link Mode}, the packet size and the number of payload bytes as arguments, both ends run in this process, which
 * prints the CPU seconds of the second of two transfers. For a new JVM at each end, the arguments are a mode, the packet size,
 * and then either {@code send}, which prints a port, or that port and sizes in MiB, which prints the seconds that each takes.
 */
final class PacketFloor {
    private static final int NUMBER_OFFSET = 9;
    private static final int HEADER_BYTES = NUMBER_OFFSET + Integer.BYTES;
    private static final int TAG_BYTES = 16;
    private static final int ACK_BYTES = 40;
    private static final int BATCH_PACKETS = 40;
    private static final int BATCHES_IN_FLIGHT = 4;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int SOCKET_BUFFER_BYTES = 4 << 20;
    private static final InetSocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private enum Mode {
        /** The JDK's sockets, which need a system call for each packet. */
        JDK,
        /** sendmmsg(2) and recvmmsg(2). */
        MMSG,
        /** Segmentation offload and recvmmsg(2), which is what quic-go uses. */
        GSO,
        /** Segmentation offload and receive offload. */
        GRO
    }

    public static void main(String[] arguments) throws Exception {
        Mode mode = Mode.valueOf(arguments[0]);
        int packetBytes = Integer.parseInt(arguments[1]);
        if (arguments[2].equals("send")) {
            System.out.println(new End(mode, 1, BATCH_PACKETS, packetBytes).socket.address().getPort());
            Thread.sleep(Duration.ofMinutes(10));
        } else if (arguments.length > 3) {
            receive(mode, packetBytes, Integer.parseInt(arguments[2]), Arrays.copyOfRange(arguments, 3, arguments.length));
        } else {
            runBothEnds(mode, packetBytes, batches(Long.parseLong(arguments[2]), packetBytes));
        }
        System.exit(0);
    }

    private static int batches(long bytes, int packetBytes) {
        return (int) (bytes / (packetBytes - HEADER_BYTES - TAG_BYTES) / BATCH_PACKETS);
    }

    private static void receive(Mode mode, int packetBytes, int port, String[] mebibytes) throws Exception {
        End receiver = new End(mode, BATCH_PACKETS, 1, ACK_BYTES);
        receiver.remote = new InetSocketAddress(LOOPBACK.getAddress(), port);
        for (int i = 0; i < BATCHES_IN_FLIGHT; i++) {
            receiver.send();
        }
        for (String size : mebibytes) {
            long startNs = System.nanoTime();
            receiver.await(batches(Long.parseLong(size) << 20, packetBytes));
            System.out.println((System.nanoTime() - startNs) / 1e9);
        }
    }

    private static void runBothEnds(Mode mode, int packetBytes, int batches) throws Exception {
        End sender = new End(mode, 1, BATCH_PACKETS, packetBytes);
        End receiver = new End(mode, BATCH_PACKETS, 1, ACK_BYTES);
        receiver.remote = sender.socket.address();
        for (int i = 0; i < BATCHES_IN_FLIGHT; i++) {
            receiver.send();
        }
        receiver.await(batches);
        Duration before = cpuTime();
        receiver.await(batches);
        System.out.println(cpuTime().minus(before).toMillis() / 1e3);
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    /** One end of the transfer. It sends a batch whenever it has received a given number of packets. */
    private static final class End {
        private final SecretKeySpec key = new SecretKeySpec(new byte[16], "AES");
        private final Cipher encryption = Cipher.getInstance("AES/GCM/NoPadding");
        private final Cipher decryption = Cipher.getInstance("AES/GCM/NoPadding");
        private final Cipher headerProtection = Cipher.getInstance("AES/ECB/NoPadding");
        private final ByteBuffer nonce = ByteBuffer.allocate(12);
        private final ByteBuffer mask = ByteBuffer.allocate(16);
        private final ByteBuffer batch = ByteBuffer.allocate(BUFFER_BYTES);
        private final ByteBuffer packet = ByteBuffer.allocate(BUFFER_BYTES);
        private final byte[] payload = new byte[BUFFER_BYTES];
        private final Semaphore done = new Semaphore(0);
        private final int packetsPerResponse;
        private final int batchPackets;
        private final int packetBytes;
        private final Socket socket;
        private volatile InetSocketAddress remote;
        private int sent;
        private int received;
        private int batchesAwaited;

        End(Mode mode, int packetsPerResponse, int batchPackets, int packetBytes) throws Exception {
            this.packetsPerResponse = packetsPerResponse;
            this.batchPackets = batchPackets;
            this.packetBytes = packetBytes;
            headerProtection.init(Cipher.ENCRYPT_MODE, key);
            if (mode != Mode.JDK) {
                Epoll.ensureAvailability();
            }
            socket = mode == Mode.JDK ? new JdkSocket(this) : new EpollSocket(this, mode);
        }

        void await(int batches) throws InterruptedException {
            synchronized (this) {
                batchesAwaited = batches;
            }
            if (!done.tryAcquire(2, TimeUnit.MINUTES)) {
                System.err.println("The transfer stalled. Raise net.core.rmem_max, so that no packet is dropped.");
                System.exit(1);
            }
        }

        synchronized void send() throws GeneralSecurityException, IOException {
            for (int at = 0; at < batchPackets * packetBytes; at += packetBytes) {
                batch.putInt(at + NUMBER_OFFSET, sent);
                encryption.init(Cipher.ENCRYPT_MODE, key, parameters(sent++));
                encryption.updateAAD(batch.array(), at, HEADER_BYTES);
                encryption.doFinal(payload, at, packetBytes - HEADER_BYTES - TAG_BYTES, batch.array(), at + HEADER_BYTES);
                toggleHeaderProtection(batch, at);
            }
            socket.send(batch.array(), batchPackets, packetBytes, remote);
        }

        synchronized void receive(ByteBuffer datagram, InetSocketAddress from) throws GeneralSecurityException, IOException {
            remote = from;
            int length = datagram.remaining();
            datagram.get(packet.array(), 0, length);
            toggleHeaderProtection(packet, 0);
            decryption.init(Cipher.DECRYPT_MODE, key, parameters(packet.getInt(NUMBER_OFFSET)));
            decryption.updateAAD(packet.array(), 0, HEADER_BYTES);
            decryption.doFinal(packet.array(), HEADER_BYTES, length - HEADER_BYTES, payload, 0);
            if (++received % packetsPerResponse == 0) {
                send();
                if (--batchesAwaited == 0) {
                    done.release();
                }
            }
        }

        private GCMParameterSpec parameters(int number) {
            return new GCMParameterSpec(8 * TAG_BYTES, nonce.putInt(8, number).array());
        }

        private void toggleHeaderProtection(ByteBuffer packets, int at) throws GeneralSecurityException {
            headerProtection.update(packets.array(), at + HEADER_BYTES, 16, mask.array(), 0);
            packets.putInt(at + NUMBER_OFFSET, packets.getInt(at + NUMBER_OFFSET) ^ mask.getInt(1));
        }
    }

    private interface Socket {
        InetSocketAddress address() throws IOException;

        void send(byte[] batch, int packets, int packetBytes, InetSocketAddress to) throws IOException;
    }

    private static final class JdkSocket implements Socket {
        private final DatagramChannel channel = DatagramChannel.open(StandardProtocolFamily.INET);
        private final ByteBuffer outgoing = ByteBuffer.allocateDirect(BUFFER_BYTES);

        JdkSocket(End end) throws IOException {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES).bind(LOOPBACK);
            Thread.ofPlatform().daemon().start(() -> {
                ByteBuffer incoming = ByteBuffer.allocateDirect(BUFFER_BYTES);
                try {
                    while (true) {
                        InetSocketAddress from = (InetSocketAddress) channel.receive(incoming.clear());
                        end.receive(incoming.flip(), from);
                    }
                } catch (GeneralSecurityException | IOException failure) {
                    throw new IllegalStateException(failure);
                }
            });
        }

        @Override
        public InetSocketAddress address() throws IOException {
            return (InetSocketAddress) channel.getLocalAddress();
        }

        @Override
        public void send(byte[] batch, int packets, int packetBytes, InetSocketAddress to) throws IOException {
            for (int i = 0; i < packets; i++) {
                channel.send(outgoing.clear().put(batch, i * packetBytes, packetBytes).flip(), to);
            }
        }
    }

    private static final class EpollSocket extends SimpleChannelInboundHandler<DatagramPacket> implements Socket {
        private final EpollDatagramChannel channel = new EpollDatagramChannel(SocketProtocolFamily.INET);
        private final End end;
        private final Mode mode;

        EpollSocket(End end, Mode mode) {
            this.end = end;
            this.mode = mode;
            channel.config().setAllocator(PooledByteBufAllocator.DEFAULT);
            channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(BUFFER_BYTES).maxMessagesPerRead(16));
            channel.config().setOption(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES);
            if (mode == Mode.GRO) {
                channel.config().setOption(EpollChannelOption.UDP_GRO, true);
            } else {
                channel.config().setOption(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, 1500);
            }
            channel.pipeline().addLast(this);
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()).register(channel).syncUninterruptibly();
            channel.bind(LOOPBACK).syncUninterruptibly();
        }

        @Override
        public InetSocketAddress address() {
            return channel.localAddress();
        }

        @Override
        public void send(byte[] batch, int packets, int packetBytes, InetSocketAddress to) {
            ByteBuf all = channel.alloc().directBuffer(packets * packetBytes).writeBytes(batch, 0, packets * packetBytes);
            if (mode == Mode.MMSG || packets == 1) {
                while (all.isReadable()) {
                    channel.write(new DatagramPacket(all.readRetainedSlice(packetBytes), to), channel.voidPromise());
                }
                all.release();
            } else {
                channel.write(new SegmentedDatagramPacket(all, packetBytes, to), channel.voidPromise());
            }
            channel.flush();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket datagram) throws Exception {
            end.receive(datagram.content().nioBuffer(), datagram.sender());
        }
    }
}
