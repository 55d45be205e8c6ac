package dev.starling.net.quic;

import dev.starling.encoding.Multiaddr;
import dev.starling.mux.YamuxMachine;
import dev.starling.net.quic.datagram.QuicDatagrams;
import dev.starling.net.tcp.LinkCounters;
import dev.starling.net.tcp.LinkFault;
import dev.starling.peer.flow.DatagramFrames;
import dev.starling.peer.flow.QuicSettings;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkHandler;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.SecuredLink;
import dev.starling.secure.Secured;
import dev.starling.swarm.ConnectionMachine;
import dev.starling.swarm.ConnectionSetup;
import dev.starling.swarm.ConnectionStack;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicPathEvent;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamLimitChangedEvent;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An established QUIC connection, and the only handler of its channel. {@link QuicStreams} carries the data. No bytes
 * pass through the link itself: {@link LinkHandler#received} only signals that there are events to poll.
 */
final class QuicLink extends ChannelInboundHandlerAdapter implements SecuredLink, DatagramFrames.Source {
    /** The value of {@code Connection.muxer}. libp2p has no protocol id for a transport's native multiplexing. */
    private static final String MUXER = QuicSettings.MUXER;

    /** The longest time for which an abort waits for room in the congestion window. */
    static final long CLOSE_DELAY_NS_MAX = 500_000_000L;

    /** The default of {@code max_ack_delay} (RFC 9000 §18.2). */
    private static final long ACK_DELAY_NS = 25_000_000L;

    private static final ByteBuffer POLL_SIGNAL = ByteBuffer.allocate(1).asReadOnlyBuffer();

    private final QuicSocket socket;
    private final QuicChannel channel;
    private final Secured remote;
    private final long localId;
    private final ActivePath path;
    private final QuicDatagrams datagrams;
    /** The remote address of the handshake. */
    private final Multiaddr remoteAddress;
    /** The current remote address. */
    private InetSocketAddress remoteSocket;
    /** The handshake of a dialed connection, until its final flight is sent. */
    private @Nullable OutboundHandshake unconfirmed;
    /** The token of the remote peer's stateless resets, if it has sent one as a notice. */
    private byte @Nullable [] resetToken;

    private @Nullable LinkHandler handler;
    private @Nullable QuicStreams streams;
    private @Nullable KeepAlive keepAlive;
    private @Nullable Migration migration;
    private boolean dialed;
    /** Whether the remote peer has opened its stream of {@link FinNotices}. */
    private boolean noticeStreamOpen;

    private boolean reading = true;
    private boolean notificationScheduled;
    private boolean inactive;
    private @Nullable LinkFault ending;
    private String endReason = "";

    QuicLink(QuicSocket socket, QuicChannel channel, Secured remote, InetSocketAddress remoteSocket, long localId) {
        this.localId = localId;
        path = new ActivePath(channel);
        datagrams = new QuicDatagrams(channel, socket.sender::bytes, this::markBlocked);
        this.socket = socket;
        this.channel = channel;
        this.remote = remote;
        this.remoteSocket = remoteSocket;
        remoteAddress = QuicAddress.of(remoteSocket).multiaddr();
    }

    private LinkCounters counts() {
        return socket.transport.counts();
    }

    QuicOptions options() {
        return socket.transport.options();
    }

    /**
     * Starts the link and obtains its handler from the acceptor.
     *
     * @param handshake null for an accepted connection
     */
    void begin(LinkAcceptor acceptor, @Nullable OutboundHandshake handshake) {
        dialed = handshake != null;
        unconfirmed = handshake;
        counts().open.increment();
        keepAlive = new KeepAlive(
                socket.loop,
                channel,
                path,
                options().idle(),
                dialed,
                () -> streams != null && streams.scheduler.notices.sendKeepAlive(loop().nowNs()));
        try {
            handler = acceptor.accepted(this);
        } catch (RuntimeException | Error e) {
            broken(e);
        }
    }

    @Override
    public ConnectionStack connection(ConnectionSetup setup) {
        return connection(setup, YamuxMachine.Growth.UNLIMITED);
    }

    @Override
    public ConnectionStack connection(ConnectionSetup setup, YamuxMachine.Growth growth) {
        QuicStreams made = new QuicStreams(this, channel, setup.yamux(), growth);
        streams = made;
        ConnectionStack stack = new ConnectionMachine(setup, remote, MUXER, made);
        if (FinNotices.areAllowedOn(channel)) {
            stack.allowEarlyFin();
        }
        return stack;
    }

    @Override
    public DatagramFrames datagramFrames() {
        return datagrams;
    }

    @Override
    public LinkLoop loop() {
        return socket.loop;
    }

    @Override
    public Multiaddr localAddress() {
        return socket.localAddress(remoteSocket);
    }

    @Override
    public Multiaddr remoteAddress() {
        return remoteAddress;
    }

    /** See {@link KeepAlive#ping}. */
    boolean probe(Runnable answered) {
        return keepAlive != null && keepAlive.ping(answered);
    }

    void countStalledStream() {
        socket.transport.streamsStalled.increment();
    }

    ActivePath path() {
        return path;
    }

    boolean isDialed() {
        return dialed;
    }

    /** Returns the connection id to which the remote peer sends, unless it has changed to a later one. */
    long localId() {
        return localId;
    }

    /** Returns the token with which this side would reset the connection. Only a listening socket sends resets. */
    Optional<byte[]> ownResetToken() {
        return socket.listens() ? Optional.of(socket.resets.token(localId)) : Optional.empty();
    }

    /** Lets the remote peer complete its handshake, because the host uses the connection. */
    void confirm() {
        OutboundHandshake handshake = unconfirmed;
        if (handshake != null) {
            unconfirmed = null;
            handshake.confirm();
        }
    }

    // ---- events

    /** Closes the connection if this is the remote peer's stateless reset token, and returns whether it is. */
    boolean resetIfToken(byte[] token) {
        if (resetToken == null || !MessageDigest.isEqual(resetToken, token)) {
            return false;
        }
        if (streams != null) {
            streams.readAll();
            notifyHandler();
        }
        end(LinkFault.RESET, "the remote peer has restarted or has closed the connection (stateless reset)", "");
        return true;
    }

    /**
     * Returns the id of the remote peer's first stream. The lowest bit of an id identifies the initiator (RFC 9000
     * §2.1).
     */
    long theirFirstStream() {
        return dialed ? 1 : 0;
    }

    int bursts() {
        return socket.bursts();
    }

    /** Registers this link as blocked by congestion or flow control. */
    void markBlocked() {
        socket.markBlocked(this);
    }

    /** Resumes sending, because the window may have opened. */
    void resumeSending() {
        QuicStreams present = streams;
        if (present != null && !inactive) {
            datagrams.resume();
            present.push(socket.loop.nowNs());
        }
    }

    /** Runs an action after the socket's current burst of input, so that its packets are batched with the responses. */
    void afterBurst(Runnable sending) {
        socket.afterBurst(() -> {
            if (!inactive) {
                sending.run();
            }
        });
    }

    boolean isAnswering() {
        return socket.isAnswering();
    }

    long sentSinceReceived() {
        return socket.sentSinceReceived();
    }

    PacketSender sender() {
        return socket.sender;
    }

    InetSocketAddress remote() {
        return remoteSocket;
    }

    void requestRead(QuicStream stream) {
        socket.requestRead(stream);
    }

    /** Schedules a notification of the handler. It never runs within the current call. */
    void scheduleNotification() {
        if (!notificationScheduled && !inactive) {
            notificationScheduled = true;
            socket.scheduleNotification(this);
        }
    }

    void notifyHandler() {
        notificationScheduled = false;
        LinkHandler current = handler;
        QuicStreams present = streams;
        if (current == null || present == null || !reading || inactive || ending == LinkFault.ABORTED) {
            return;
        }
        if (keepAlive != null) {
            keepAlive.countActivity();
        }
        try {
            if (path.takeReception()) {
                current.received(POLL_SIGNAL.duplicate());
            } else {
                current.poll(POLL_SIGNAL.duplicate());
            }
            current.pause();
        } catch (RuntimeException | Error e) {
            broken(e);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf frame) {
            datagrams.received(frame);
            return;
        }
        QuicStreams present = streams;
        if (present == null || !(message instanceof QuicStreamChannel stream)) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (stream.type() == QuicStreamType.UNIDIRECTIONAL) {
            if (noticeStreamOpen) {
                // quiche retains state for each closed stream and would then allow another one.
                end(LinkFault.ABORTED, "the other side has opened a second unidirectional stream", "one is allowed");
                return;
            }
            noticeStreamOpen = true;
            FinNotices.read(stream, present::notice, token -> resetToken = token);
        } else {
            present.accepted(stream);
        }
        context.channel().eventLoop().register(stream);
        stream.read();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        QuicStreams present = streams;
        if (present == null) {
            return;
        }
        if (event instanceof QuicConnectionCloseEvent close) {
            present.closedByRemote(
                    new RemoteClose(close.isApplicationClose(), Integer.toUnsignedLong(close.error()), reason(close)));
        } else if (event instanceof QuicStreamLimitChangedEvent) {
            scheduleNotification();
        } else if (event instanceof QuicPathEvent.PeerMigrated migrated) {
            senderOf(migrated).ifPresent(migration()::pathChanged);
        } else if (event instanceof QuicPathEvent.New added) {
            senderOf(added).ifPresent(migration()::pathAdded);
        }
    }

    /** Returns the sender of the current packet if the event names it. */
    private Optional<InetSocketAddress> senderOf(QuicPathEvent event) {
        return channel.remoteSocketAddress() instanceof InetSocketAddress sender
                        && ActivePath.isSame(event.remote(), sender)
                ? Optional.of(sender)
                : Optional.empty();
    }

    private Migration migration() {
        if (migration == null) {
            migration = new Migration(socket, this);
        }
        return migration;
    }

    /** Records a validated change of the client's address. */
    void moveTo(InetSocketAddress to) {
        InetSocketAddress from = remoteSocket;
        remoteSocket = to;
        socket.migrated(this, from);
    }

    /** Makes the remote peer send a packet. */
    void ping() {
        KeepAlive pinger = keepAlive;
        if (pinger != null) {
            afterBurst(() -> pinger.ping(() -> {}));
        }
    }

    private static String reason(QuicConnectionCloseEvent close) {
        try {
            return new String(close.reason(), StandardCharsets.UTF_8);
        } catch (NullPointerException none) {
            // Netty's event copies the reason even if it is null.
            return "";
        }
    }

    /** Records an error of the connection or of one packet. If the connection has failed, the channel closes next. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (ending == null) {
            endReason = LinkFault.text(cause);
        }
    }

    // ---- Link

    @Override
    public void write(ByteBuffer data) {
        data.position(data.limit());
    }

    @Override
    public void flush() {
        QuicStreams present = streams;
        if (present != null && !inactive) {
            socket.sender.batch(() -> present.flush(socket.loop.nowNs()));
        }
    }

    @Override
    public void reading(boolean wanted) {
        reading = wanted;
        if (wanted) {
            scheduleNotification();
        }
    }

    @Override
    public void finish() {
        confirm();
        end(LinkFault.FINISHED, "both sides have finished", "");
    }

    @Override
    public void abort() {
        end(LinkFault.ABORTED, "aborted by this side", "gone");
    }

    private void broken(Throwable cause) {
        socket.transport.failed("the handler of a link to " + remoteSocket + " threw; the link is closed", cause);
        end(LinkFault.BROKEN_HANDLER, "its handler threw " + cause, "gone");
    }

    private void end(LinkFault fault, String reason, String closeReason) {
        if (ending == null) {
            ending = fault;
            endReason = reason;
            OutboundHandshake handshake = unconfirmed;
            if (handshake != null && handshake.isHolding()) {
                socket.close(handshake::abandon);
            } else {
                close(() -> channel.close(true, 0, Unpooled.copiedBuffer(closeReason, StandardCharsets.UTF_8)));
            }
        }
    }

    /**
     * quiche sends CONNECTION_CLOSE only if it fits into the congestion window, and Netty tries only once. A connection that
     * is aborted while it sends therefore first drops its unsent data, and waits for the acknowledgements of the rest.
     */
    private void close(Runnable closing) {
        QuicStreams present = streams;
        QuicConnectionPathStats now =
                ending == LinkFault.ABORTED && present != null && present.isFull() ? path.stats() : null;
        if (present == null || now == null) {
            socket.close(closing);
            return;
        }
        socket.close(present::dropData);
        long delayNs = Math.min(CLOSE_DELAY_NS_MAX, 2 * now.rtt() + ACK_DELAY_NS);
        Future<?> timer = socket.loop.io().schedule(closing, delayNs, TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
    }

    ChannelFuture closeFuture() {
        return channel.closeFuture();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (ending == null) {
            notifyHandler();
            boolean late = channel.isTimedOut();
            ending = late ? LinkFault.TIMEOUT : LinkFault.RESET;
            String closed = "the connection was closed" + (endReason.isEmpty() ? "" : " after " + endReason);
            endReason = late ? "nothing was received for " + options().idle().toSeconds() + " s" : closed;
        }
        inactive = true;
        KeepAlive timer = keepAlive;
        if (timer != null) {
            timer.stop();
        }
        if (migration != null) {
            migration.close();
        }
        socket.remove(this);
        QuicStreams present = streams;
        if (present != null) {
            present.release();
        }
        counts().open.decrement();
        LinkHandler current = handler;
        LinkFault fault = ending;
        handler = null;
        if (current == null || fault == null) {
            return;
        }
        counts().closed(fault);
        try {
            current.closed(fault.code, endReason);
        } catch (RuntimeException | Error e) {
            socket.transport.failed("the handler of a link threw when it was closed", e);
        }
    }
}
