import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Span;
import dev.starling.identity.HostCertificates;
import dev.starling.identity.Identity;
import dev.starling.identity.ProofVerifier;
import dev.starling.quic.QuicConfig;
import dev.starling.quic.QuicConnection;
import dev.starling.quic.QuicCounter;
import dev.starling.quic.QuicEndpoint;
import dev.starling.quic.stream.QuicStream;
import dev.starling.secure.handshake.HandshakeSetup;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/** One end of a transfer with QUIC's state machine, without a host, on the sockets that {@link WarmQuic} gives the bare library. */
final class BareMachine extends SimpleChannelInboundHandler<DatagramPacket> implements QuicEndpoint.Driver, Env<Void> {
    private static final int WINDOW_BYTES = 16 << 20;

    private final SecureRandom random = new SecureRandom();
    private final QuicEndpoint endpoint = new QuicEndpoint(new QuicConfig(), Bytes.wrap(random.generateSeed(32)), this, random);
    private final byte[] buffer = new byte[64 << 10];
    private final Semaphore finished = new Semaphore(0);
    private final long originNs = System.nanoTime();
    private final Channel socket = WarmQuic.bind(this);
    private Future<?> timer = socket.newSucceededFuture();
    private long timerNs = NEVER;
    private long nowNs;
    private QuicConnection dialed;
    private boolean opening;
    private long unwrittenBytes;
    private long readBytes;

    /** Returns a function that transfers a number of bytes on a new stream. */
    static LongConsumer transfers() {
        Epoll.ensureAvailability();
        BareMachine server = new BareMachine();
        BareMachine client = new BareMachine();
        server.socket.eventLoop().submit(() -> server.endpoint.listen(server.setup(false))).syncUninterruptibly();
        return bytes -> {
            client.socket.eventLoop().execute(() -> {
                client.opening = true;
                client.unwrittenBytes = bytes;
                if (client.dialed == null) {
                    Endpoint address = endpoint((InetSocketAddress) server.socket.localAddress());
                    client.dialed = client.endpoint.connect(address, client.setup(true), client.now());
                }
                client.changed(client.dialed);
                client.poll();
            });
            server.finished.acquireUninterruptibly();
        };
    }

    private static Endpoint endpoint(InetSocketAddress address) {
        return new Endpoint(IpAddress.LOOPBACK, address.getPort());
    }

    private HandshakeSetup setup(boolean client) {
        HostCertificates certificates = HostCertificates.make(Identity.generate(random), random);
        return new HandshakeSetup(certificates, ProofVerifier.EACH_TIME, client, Optional.empty(), List.of());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket datagram) {
        int length = datagram.content().readableBytes();
        datagram.content().readBytes(buffer, 0, length);
        endpoint.receive(endpoint(datagram.sender()), buffer, 0, length, now());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        poll();
    }

    private void poll() {
        endpoint.poll(now());
        if (endpoint.deadlineNs() < timerNs) {
            timer.cancel(false);
            timerNs = endpoint.deadlineNs();
            timer = socket.eventLoop().schedule(this::onTimer, timerNs - nowNs, TimeUnit.NANOSECONDS);
        }
    }

    private void onTimer() {
        timerNs = NEVER;
        poll();
    }

    @Override
    public void send(Endpoint to, byte[] batch, int length, int segmentBytes) {
        ByteBuf data = socket.alloc().directBuffer(length).writeBytes(batch, 0, length);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), to.port());
        socket.writeAndFlush(new SegmentedDatagramPacket(data, segmentBytes, address), socket.voidPromise());
    }

    @Override
    public void changed(QuicConnection connection) {
        QuicStream stream = opening ? connection.openStream(Integer.MAX_VALUE) : connection.pollStream();
        for (; stream != null; stream = connection.pollStream()) {
            opening = false;
            advance(stream);
        }
    }

    private void advance(QuicStream stream) {
        while (unwrittenBytes > 0 && stream.out.writableBytes() > 0) {
            int length = (int) Math.min(unwrittenBytes, Math.min(buffer.length, stream.out.writableBytes()));
            stream.out.write(ByteBuffer.wrap(buffer, 0, length));
            unwrittenBytes -= length;
            if (unwrittenBytes == 0) {
                stream.out.finish();
                stream.close(0);
            }
        }
        for (ByteBuffer data = stream.in.read(); data != null; data = stream.in.read()) {
            readBytes += data.remaining();
        }
        stream.in.raiseLimit(readBytes - readBytes % (WINDOW_BYTES / 2) + WINDOW_BYTES);
        if (stream.in.isFinished()) {
            readBytes = 0;
            stream.close(0);
            finished.release();
        }
    }

    @Override
    public void count(QuicCounter counter) {}

    private Env<Void> now() {
        nowNs = System.nanoTime() - originNs;
        return this;
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public long epochMs() {
        return System.currentTimeMillis();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Span span() {
        return Span.NONE;
    }

    @Override
    public void out(Void none) {}
}
