package dev.starling.internal.sockets.tcp;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.sockets.loop.DriverLoop;
import dev.starling.peer.protocol.DetachedLink;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A link over one TCP connection, and the only handler of its channel. Confined to its event loop.
 *
 * <pre>
 *   connecting ──begin──► open ──finish, drained──► half closed ─┐
 *                          │  └─ FIN from the remote peer ───────┴─ both ─► closed FINISHED
 *                          └── abort, fault ──────────────────────────────► closed ABORTED, RESET, …
 * </pre>
 *
 * <p>Netty closes a channel asynchronously, and {@link LinkHandler#closed} is called when it has done so. From the
 * moment of the request, {@code ending} is set and the handler receives only reports of sent bytes.
 */
class TcpLink extends ChannelInboundHandlerAdapter implements Link {
    /** Marks a channel that was detached from its loop, as opposed to one that is not registered yet. */
    static final AttributeKey<Boolean> DETACHED = AttributeKey.valueOf("starling.detached");

    final SocketLinkDriver driver;
    final DriverLoop loop;
    final SocketChannel channel;
    final SendQueue sendQueue;

    private @Nullable LinkHandler handler;
    private volatile @Nullable Multiaddr tunnelDestination;
    private boolean begun;
    private boolean reading = true;
    private boolean unpaused;
    /** Whether the socket has reached the end of its input. */
    private boolean exhausted;

    private boolean exhaustionReported;
    private boolean peerFinished;
    private boolean drained;
    /** The data that was read while reading is suspended. */
    private @Nullable ArrayDeque<ByteBuf> waiting;

    private boolean resuming;
    private @Nullable LinkFault ending;
    private String endReason = "";

    TcpLink(SocketLinkDriver driver, DriverLoop loop, SocketChannel channel) {
        this(driver, loop, channel, 0);
    }

    TcpLink(SocketLinkDriver driver, DriverLoop loop, SocketChannel channel, int headroom) {
        this.driver = driver;
        this.loop = loop;
        this.channel = channel;
        sendQueue = new SendQueue(this, channel, headroom);
    }

    /**
     * Tests whether both addresses are known. They are not if the remote peer disconnected before the first query;
     * Netty caches them afterwards.
     */
    static boolean hasAddresses(SocketChannel channel) {
        return channel.localAddress() != null && channel.remoteAddress() != null;
    }

    /**
     * Starts an established link whose {@link #hasAddresses addresses} are known: obtains its handler and begins to read.
     */
    final void begin(LinkAcceptor acceptor) {
        begun = true;
        driver.counts().open.increment();
        try {
            handler = acceptor.accepted(this);
        } catch (RuntimeException | Error e) {
            broken(e);
        }
        if (ending == null && reading) {
            channel.config().setAutoRead(true);
        }
    }

    @Override
    public final LinkLoop loop() {
        return loop;
    }

    @Override
    public final Multiaddr localAddress() {
        return address(channel.localAddress());
    }

    @Override
    public final Multiaddr remoteAddress() {
        Multiaddr destination = tunnelDestination;
        return destination != null ? destination : address(channel.remoteAddress());
    }

    /** Makes the remote address that of a tunnel's far end, so that the remote peer does not get the trust of the proxy's network. */
    final void tunnelsTo(Multiaddr destination) {
        tunnelDestination = destination;
    }

    private Multiaddr address(InetSocketAddress socket) {
        return TcpAddress.of(socket, kind()).multiaddr();
    }

    TcpAddress.Kind kind() {
        return TcpAddress.Kind.PLAIN;
    }

    // ---- output

    @Override
    public final void write(ByteBuffer data) {
        if (ending == null) {
            sendQueue.write(data);
        } else {
            data.position(data.limit());
        }
    }

    @Override
    public final void writeWithoutCopy(ByteBuffer data) {
        // WebSocket links frame and mask their chunks in place, so they must copy.
        if (ending == null && data.isDirect() && kind() == TcpAddress.Kind.PLAIN) {
            sendQueue.writeUncopied(data);
        } else {
            write(data);
        }
    }

    @Override
    public final void flush() {
        if (ending == null) {
            sendQueue.flush();
        }
    }

    @Override
    public final void finish() {
        if (ending == null && !sendQueue.isFinishing()) {
            sendQueue.finish(closeFrame());
        }
    }

    /** Returns the frame that ends the output in place of a TCP FIN, or null. */
    @Nullable
    ByteBuf closeFrame() {
        return null;
    }

    /** Adds framing to a chunk before it is sent. Its data starts after the headroom. */
    void frame(ByteBuf chunk) {}

    /** Called when all data has been sent and the output is finished. */
    void drained() {
        if (ending != null) {
            return;
        }
        channel.shutdownOutput().addListener(future -> {
            if (future.isSuccess()) {
                outputEnded();
            } else {
                failed(future.cause());
            }
        });
    }

    final void outputEnded() {
        drained = true;
        endIfBothFinished();
    }

    /** Called when the send queue has become empty. */
    void emptied() {}

    final void countSent(int wireBytes) {
        driver.counts().bytesOut.add(wireBytes);
    }

    final boolean later(Runnable task) {
        return loop.submit(task);
    }

    final void reportSent(int bytes) {
        LinkHandler current = handler;
        if (current != null && (ending == null || ending == LinkFault.FINISHED)) {
            try {
                current.sent(bytes);
            } catch (RuntimeException | Error e) {
                broken(e);
            }
        }
    }

    // ---- input

    @Override
    public final void reading(boolean wanted) {
        reading = wanted;
        if (!begun || ending != null || channel.hasAttr(DETACHED)) {
            return;
        }
        if (!wanted) {
            channel.config().setAutoRead(false);
        } else if (waiting != null || exhausted) {
            resuming = resuming || later(this::resume);
        } else {
            channel.config().setAutoRead(true);
        }
    }

    final boolean isReading() {
        return reading && ending == null;
    }

    @Override
    public final void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        driver.counts().bytesIn.add(in.readableBytes());
        if (ending != null) {
            in.release();
        } else if (reading && waiting == null) {
            consume(in);
        } else {
            // After the remote peer's FIN, epoll reads to the end even if reading is suspended. The kernel's receive
            // buffer bounds this data.
            waiting().addLast(in);
        }
    }

    private ArrayDeque<ByteBuf> waiting() {
        ArrayDeque<ByteBuf> present = waiting;
        if (present == null) {
            present = new ArrayDeque<>(4);
            waiting = present;
        }
        return present;
    }

    private void consume(ByteBuf in) {
        try {
            while (in.isReadable() && isReading()) {
                take(in);
            }
        } catch (RuntimeException | Error e) {
            broken(e);
        }
        if (in.isReadable() && ending == null) {
            waiting().addFirst(in);
        } else {
            in.release();
        }
    }

    /** Delivers the next bytes to the handler. */
    void take(ByteBuf in) {
        ByteBuffer data = in.nioBuffer();
        in.skipBytes(data.remaining());
        received(data);
    }

    final void received(ByteBuffer data) {
        unpaused = true;
        handler().received(data);
    }

    private LinkHandler handler() {
        LinkHandler known = handler;
        if (known == null) {
            throw new IllegalStateException("bytes before the link was accepted");
        }
        return known;
    }

    @Override
    public final void channelReadComplete(ChannelHandlerContext context) {
        reportPause();
    }

    private void reportPause() {
        if (unpaused && ending == null) {
            unpaused = false;
            try {
                handler().pause();
            } catch (RuntimeException | Error e) {
                broken(e);
            }
        }
    }

    /** Resumes reading: first the buffered data, then the socket. */
    private void resume() {
        resuming = false;
        ArrayDeque<ByteBuf> buffered = waiting;
        while (buffered != null && isReading()) {
            ByteBuf next = buffered.poll();
            if (next == null) {
                waiting = null;
                break;
            }
            consume(next);
        }
        reportPause();
        if (isReading()) {
            reportExhaustion();
            if (!exhausted) {
                channel.config().setAutoRead(true);
            }
        }
    }

    @Override
    public final void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            exhausted = true;
            channel.config().setAutoRead(false);
            reportPause();
            reportExhaustion();
        }
    }

    private void reportExhaustion() {
        if (exhausted && !exhaustionReported && waiting == null && isReading()) {
            exhaustionReported = true;
            exhausted();
        }
    }

    /** Called when the input has ended and all of it has been delivered. */
    void exhausted() {
        peerFinished();
    }

    /** Handles the remote peer's end of stream. */
    final void peerFinished() {
        peerFinished = true;
        try {
            handler().ended();
        } catch (RuntimeException | Error e) {
            broken(e);
        }
        endIfBothFinished();
    }

    final boolean hasPeerFinished() {
        return peerFinished;
    }

    final boolean hasFinished() {
        return drained;
    }

    final boolean isExhausted() {
        return exhausted;
    }

    private void endIfBothFinished() {
        if (peerFinished && drained && ending == null) {
            bothFinished();
        }
    }

    /** Called when both directions have ended cleanly. */
    void bothFinished() {
        end(LinkFault.FINISHED, "both sides have finished");
    }

    @Override
    public final void detach(Consumer<Optional<DetachedLink>> then) {
        boolean quiet = ending == null && waiting == null && !exhausted && sendQueue.isEmpty();
        if (!quiet || kind() != TcpAddress.Kind.PLAIN || !BlockingSocket.supports(channel)) {
            then.accept(Optional.empty());
            return;
        }
        channel.config().setAutoRead(false);
        channel.attr(DETACHED).set(true);
        // Netty fires no events for a deregistered channel.
        channel.closeFuture().addListener(closed -> later(this::onClosed));
        channel.deregister().addListener(done -> then.accept(BlockingSocket.of(channel, driver)));
    }

    // ---- closing

    @Override
    public final void abort() {
        abort(LinkFault.ABORTED, "aborted by this side");
    }

    /**
     * Resets the connection, so that the remote peer cannot mistake it for a clean close and no port stays in
     * TIME_WAIT.
     */
    final void abort(LinkFault fault, String reason) {
        if (ending == null) {
            reset(channel);
            end(fault, reason);
        }
    }

    /** Makes the next close of a channel send RST. */
    static void reset(SocketChannel channel) {
        try {
            channel.config().setSoLinger(0);
        } catch (ChannelException e) {
            // The channel is already closed.
            return;
        }
    }

    final void end(LinkFault fault, String reason) {
        ending(fault, reason);
        channel.close();
    }

    /** Records the close reason. From now on the handler receives only {@link LinkHandler#closed}. */
    final void ending(LinkFault fault, String reason) {
        if (ending == null) {
            ending = fault;
            endReason = reason;
        }
    }

    final boolean isEnding() {
        return ending != null;
    }

    /** Closes the link after a failed write. */
    final void failed(@Nullable Throwable cause) {
        if (ending == null) {
            end(cause == null ? LinkFault.FAILED : LinkFault.of(cause), "cannot write: " + LinkFault.text(cause));
        }
    }

    /** Closes the link after its handler has thrown. */
    final void broken(Throwable cause) {
        driver.failed("the handler of a link to " + channel.remoteAddress() + " threw; the link is closed", cause);
        abort(LinkFault.BROKEN_HANDLER, "its handler threw " + cause);
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!begun) {
            context.close();
            return;
        }
        if (ending != null) {
            return;
        }
        if (!LinkFault.isSystemError(cause)) {
            driver.failed("a link to " + channel.remoteAddress() + " was closed because of a bug in Starling", cause);
        }
        end(LinkFault.of(cause), "cannot read: " + LinkFault.text(cause));
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) {
        onClosed();
    }

    private void onClosed() {
        sendQueue.reportSent();
        sendQueue.release();
        ArrayDeque<ByteBuf> buffered = waiting;
        if (buffered != null) {
            buffered.forEach(ByteBuf::release);
            waiting = null;
        }
        ending(LinkFault.RESET, "the connection was closed");
        if (begun) {
            begun = false;
            driver.counts().open.decrement();
            reportClosed();
        }
    }

    private void reportClosed() {
        LinkHandler current = handler;
        LinkFault fault = ending;
        handler = null;
        if (current == null || fault == null) {
            return;
        }
        driver.counts().closed(fault);
        try {
            current.closed(fault.code, endReason);
        } catch (RuntimeException | Error e) {
            driver.failed("the handler of a link threw when it was closed", e);
        }
    }
}
