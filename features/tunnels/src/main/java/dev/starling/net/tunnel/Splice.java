package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.resumable.ResumableStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Copies between one socket and one stream, with a thread for each direction. The end of one direction is passed on as
 * a half-close, and a failure as a reset.
 */
final class Splice implements TunnelConnection {
    /** The time for a local program's last response to be delivered, after it has stopped reading. */
    private static final long LINGER_MS = 1000;

    /** The time for a concurrent write to report a reset. */
    private static final long WRITE_ERROR_MS = 100;

    private final String name;
    private final PeerId peer;
    private final SocketChannel socket;
    private final Stream stream;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private final CountDownLatch sendingEnded = new CountDownLatch(1);
    private final CountDownLatch aborted = new CountDownLatch(1);
    private final ReentrantLock writing = new ReentrantLock();
    private volatile boolean socketBroken;
    private volatile boolean streamBroken;
    private volatile boolean receivedAll;
    private volatile boolean sentAll;
    private volatile boolean delivering;
    private long sentBytes;
    private long receivedBytes;

    Splice(String name, PeerId peer, SocketChannel socket, Stream stream) {
        this.name = name;
        this.peer = peer;
        this.socket = socket;
        this.stream = stream;
    }

    @Override
    public PeerId peer() {
        return peer;
    }

    @Override
    public TunnelEvent run(ProtocolHost host) {
        if (stream instanceof ResumableStream resumable) {
            resumable.onStateChange(state -> {
                if (state == ResumableStream.State.ENDED) {
                    onStreamBroken();
                }
            });
        }
        try {
            host.spawn("tunnel " + name, this::send);
            receive();
            sendingEnded.await();
        } catch (InterruptedException | PeerException e) {
            abort("the local peer was closed");
        }
        LocalSockets.closeInOrder(socket);
        stream.close();
        awaitDelivery();
        String reason = failure.get();
        return reason == null
                ? new TunnelEvent(TunnelEvent.Kind.CLOSED, name, peer, "", sentBytes, receivedBytes)
                : new TunnelEvent(TunnelEvent.Kind.FAILED, name, peer, reason, sentBytes, receivedBytes);
    }

    /** The local program has gone, but its last bytes may still be waiting for the network. */
    private void awaitDelivery() {
        if (stream instanceof ResumableStream resumable && failure.get() == null) {
            delivering = true;
            try {
                resumable.awaitDelivery();
            } catch (PeerException e) {
                failure.compareAndSet(null, String.valueOf(e.getMessage()));
            }
        }
    }

    @Override
    public void abort(String reason) {
        if (delivering) {
            // The exchange is complete, so closing the tunnel must not discard its end.
            return;
        }
        failure.compareAndSet(null, reason);
        stream.reset();
        LocalSockets.close(socket);
        aborted.countDown();
    }

    /**
     * Ends a half-closed connection whose sending thread would otherwise wait for the local program. In all other
     * states, the receiving thread first delivers the data that has arrived and then sees the failure itself.
     */
    @Override
    public void onConnectionClosed(Connection closed) {
        // Numbers are unique only within one local peer.
        Connection own = stream.connection();
        if (!(stream instanceof ResumableStream) && closed.number() == own.number() && !own.isOpen()) {
            onStreamBroken();
        }
    }

    private void onStreamBroken() {
        streamBroken = true;
        if (receivedAll) {
            stopSending();
        }
    }

    private void stopSending() {
        if (sendingEnded.getCount() > 0 && !sentAll) {
            failure.compareAndSet(null, "the other side ended before the local program had finished sending");
            // The received data is complete and must still be delivered. The local program's next write gets a reset.
            LocalSockets.closeInOrder(socket);
        }
    }

    // ---- from the stream to the socket

    private void receive() throws InterruptedException {
        try (AdaptiveBuffer buffer = new AdaptiveBuffer()) {
            for (int count = read(buffer); count >= 0; count = read(buffer)) {
                write(ByteBuffer.wrap(buffer.bytes(), 0, count));
                receivedBytes += count;
                buffer.used(count);
            }
            socket.shutdownOutput();
            receivedAll = true;
            if (streamBroken) {
                stopSending();
            }
        } catch (PeerException e) {
            abort(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            // A reset discards undelivered data, such as a server's error response to an upload.
            aborted.await(LINGER_MS, TimeUnit.MILLISECONDS);
            abort(localFailure(e));
        }
    }

    private int read(AdaptiveBuffer buffer) {
        return stream.read(buffer.bytes(), 0, buffer.bytes().length);
    }

    private void write(ByteBuffer data) throws IOException {
        writing.lock();
        try {
            while (data.hasRemaining()) {
                socket.write(data);
            }
        } catch (IOException e) {
            socketBroken = true;
            throw e;
        } finally {
            writing.unlock();
        }
    }

    // ---- from the socket to the stream

    private void send() {
        try (AdaptiveBuffer buffer = new AdaptiveBuffer()) {
            for (int count; (count = socket.read(ByteBuffer.wrap(buffer.bytes()))) >= 0; buffer.used(count)) {
                pass(buffer.bytes(), count);
            }
            if (endedInOrder()) {
                sentAll = true;
                stream.closeWrite();
            }
        } catch (IOException e) {
            // stopSending has already closed the socket in order.
            if (socket.isOpen() || failure.get() == null) {
                abort(localFailure(e));
            }
        } catch (InterruptedException e) {
            abort("the local peer was closed");
        } finally {
            sendingEnded.countDown();
        }
    }

    /** Discards data once the stream has failed, because the local program may not read before it has written. */
    private void pass(byte[] data, int count) {
        try {
            stream.write(data, 0, count);
            sentBytes += count;
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.LIMITED) {
                abort(String.valueOf(e.getMessage()));
            }
            failure.compareAndSet(null, String.valueOf(e.getMessage()));
            onStreamBroken();
        }
    }

    /** The kernel reports a reset only once. If a write has received it, a read sees an ordinary end of the stream. */
    private boolean endedInOrder() throws InterruptedException {
        if (writing.tryLock(WRITE_ERROR_MS, TimeUnit.MILLISECONDS)) {
            writing.unlock();
        }
        return !socketBroken;
    }

    private static String localFailure(IOException e) {
        return "the local connection was closed early" + (e.getMessage() == null ? "" : " (" + e.getMessage() + ")");
    }
}
