package dev.starling.internal.sockets.tcp;

import dev.starling.core.Env;
import dev.starling.internal.http.websocket.FrameDecoder;
import dev.starling.internal.http.websocket.FrameEncoder;
import dev.starling.internal.http.websocket.FrameException;
import dev.starling.internal.sockets.loop.DriverLoop;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.socket.SocketChannel;
import java.nio.ByteBuffer;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A link over a WebSocket (RFC 6455; libp2p <i>websockets</i>). The byte stream is the concatenation of the binary
 * messages. Each chunk of the send queue becomes one message, and a Close frame ends one direction.
 */
final class WsLink extends TcpLink implements FrameDecoder.Sink {
    /** The burst size of the token bucket that limits pongs. Pings beyond the rate get no response. */
    private static final int PONGS_MAX = 10;

    private static final long PONG_EVERY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The time allowed for the closing handshake. */
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final TcpAddress.Kind kind;
    private final boolean client;
    private final FrameDecoder frames;
    private int pongs = PONGS_MAX;
    private long pongsAtNs = Env.NEVER;
    /** The payload of the latest ping, to be answered when the socket is writable again. */
    private byte @Nullable [] pong;

    /**
     * Wraps an upgraded channel.
     *
     * @param client whether this side is the client, which masks its frames
     */
    WsLink(SocketLinkDriver driver, DriverLoop loop, SocketChannel channel, TcpAddress.Kind kind, boolean client) {
        super(driver, loop, channel, FrameEncoder.headroom(client));
        this.kind = kind;
        this.client = client;
        frames = new FrameDecoder(!client, this);
    }

    @Override
    TcpAddress.Kind kind() {
        return kind;
    }

    @Override
    void frame(ByteBuf chunk) {
        FrameEncoder.frame(chunk, FrameEncoder.BINARY, client, mask());
    }

    private int mask() {
        return client ? loop.random().nextInt() : 0;
    }

    private ByteBuf control(int opcode, byte[] payload) {
        return FrameEncoder.control(opcode, payload, client, mask());
    }

    @Override
    ByteBuf closeFrame() {
        return control(FrameEncoder.CLOSE, FrameEncoder.closePayload(FrameEncoder.NORMAL, ""));
    }

    /** The TCP connection stays open in both directions until the remote peer's Close arrives. */
    @Override
    void drained() {
        if (!isEnding()) {
            outputEnded();
        }
    }

    @Override
    void take(ByteBuf in) {
        ByteBuffer view = in.nioBuffer();
        try {
            while (view.hasRemaining() && isReading()) {
                frames.read(view);
            }
        } catch (FrameException e) {
            refuse(e);
        } finally {
            in.skipBytes(view.position());
        }
    }

    @Override
    public void data(ByteBuffer piece) {
        received(piece);
    }

    @Override
    public void ping(byte[] payload) {
        if (sendQueue.isFinishing()) {
            return;
        }
        if (sendQueue.isBlocked()) {
            pong = payload;
        } else if (mayPong()) {
            sendQueue.control(control(FrameEncoder.PONG, payload));
        } else {
            driver.counts().pingsIgnored.increment();
        }
    }

    @Override
    void emptied() {
        byte[] payload = pong;
        pong = null;
        if (payload != null && !isEnding() && mayPong()) {
            sendQueue.control(control(FrameEncoder.PONG, payload));
        }
    }

    private boolean mayPong() {
        long nowNs = loop.nowNs();
        if (pongsAtNs == Env.NEVER) {
            pongsAtNs = nowNs;
        }
        long more = (nowNs - pongsAtNs) / PONG_EVERY_NS;
        if (more > 0) {
            pongs = (int) Math.min(PONGS_MAX, pongs + more);
            pongsAtNs += more * PONG_EVERY_NS;
        }
        if (pongs == 0) {
            return false;
        }
        pongs--;
        return true;
    }

    @Override
    public void close(int code, String reason) {
        boolean inOrder = code == FrameEncoder.NORMAL || code == 1001 || code == 1005 || code >= 3000;
        if (inOrder) {
            peerFinished();
        } else {
            abort(
                    LinkFault.RESET,
                    "the other side sent Close " + code + (reason.isEmpty() ? "" : ": " + printable(reason)));
        }
    }

    private static String printable(String text) {
        return text.codePoints()
                .map(c -> Character.isISOControl(c) ? '?' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Handles the end of the TCP input, which is clean only after a Close frame. */
    @Override
    void exhausted() {
        if (!hasPeerFinished()) {
            end(LinkFault.RESET, "the connection ended without a Close");
        } else if (hasFinished()) {
            super.bothFinished();
        }
    }

    /** The server closes the TCP connection, and the client waits for that up to a timeout (RFC 6455 §7.1.1). */
    @Override
    void bothFinished() {
        if (client && !isExhausted()) {
            unlessClosed(super::bothFinished);
        } else {
            super.bothFinished();
        }
    }

    private void refuse(FrameException fault) {
        ending(LinkFault.BAD_FRAME, "the other side sent " + fault.reason);
        sendQueue.release();
        ByteBuf close = control(FrameEncoder.CLOSE, FrameEncoder.closePayload(fault.closeCode, fault.reason));
        channel.writeAndFlush(close).addListener(ChannelFutureListener.CLOSE);
        // The Close frame may never be sent.
        unlessClosed(channel::close);
    }

    /**
     * Runs a task after the closing timeout. It is cancelled when the channel closes, so that it does not retain the
     * link.
     */
    private void unlessClosed(Runnable task) {
        Future<?> entry = loop.io().schedule(task, CLOSE_TIMEOUT_NS, TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(closed -> entry.cancel(false));
    }
}
