package dev.starling.internal.sockets.tcp;

import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DetachedLink;
import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;

/**
 * Blocking access to the JDK socket of a channel that has been detached from its event loop. The channel still closes
 * the socket.
 */
final class BlockingSocket implements DetachedLink {
    private final Socket socket;
    private final SocketLinkDriver driver;

    private BlockingSocket(Socket socket, SocketLinkDriver driver) {
        this.socket = socket;
        this.driver = driver;
    }

    /** Tests whether a channel has a JDK socket, which an epoll channel does not. */
    static boolean supports(Channel channel) {
        return channel instanceof AbstractNioChannel;
    }

    /** Wraps a deregistered channel. Returns empty if it has been closed. */
    static Optional<DetachedLink> of(Channel deregistered, SocketLinkDriver driver) {
        SocketChannel bare =
                (SocketChannel) ((AbstractNioChannel) deregistered).unsafe().ch();
        try {
            bare.configureBlocking(true);
        } catch (IOException closed) {
            return Optional.empty();
        }
        return Optional.of(new BlockingSocket(bare.socket(), driver));
    }

    @Override
    public int read(byte[] into, int offset, int length, Duration atMost) {
        try {
            socket.setSoTimeout(Math.clamp(atMost.toMillis(), 1, Integer.MAX_VALUE));
            int count = socket.getInputStream().read(into, offset, length);
            driver.counts().bytesIn.add(Math.max(0, count));
            return count;
        } catch (SocketTimeoutException silent) {
            throw new PeerException(
                    PeerException.Code.TIMEOUT,
                    "nothing was received for " + atMost.toSeconds()
                            + " s; the other side or the network has stopped responding",
                    silent);
        } catch (IOException gone) {
            throw failed("cannot read: ", gone);
        }
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        try {
            // The socket's OutputStream would split large writes.
            for (ByteBuffer left = ByteBuffer.wrap(from, offset, length); left.hasRemaining(); ) {
                socket.getChannel().write(left);
            }
            driver.counts().bytesOut.add(length);
        } catch (IOException gone) {
            throw failed("cannot write: ", gone);
        }
    }

    @Override
    public void finish() {
        try {
            socket.shutdownOutput();
        } catch (IOException gone) {
            // The next read reports the failure.
        }
    }

    private static PeerException failed(String what, IOException why) {
        return Thread.currentThread().isInterrupted()
                ? new PeerException(PeerException.Code.INTERRUPTED, what + "interrupted", why)
                : new PeerException(
                        PeerException.Code.RESET,
                        what
                                + (why instanceof ClosedChannelException
                                        ? "the connection is closed"
                                        : LinkFault.text(why)),
                        why);
    }
}
