package dev.starling.node.control;

import dev.starling.internal.host.spi.InternalStream;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;

/** Carries a stream for the {@link ControlStream} of another process. */
public final class StreamBridge {
    private static final long PROBE_INTERVAL_MS = 2000;

    private final ControlChannel channel;
    private final Stream stream;
    /** Completes when the other process will write no more, and fails if its data cannot be delivered. */
    private final CompletableFuture<Boolean> sentAll = new CompletableFuture<>();

    private final CompletableFuture<Boolean> clientLeft = new CompletableFuture<>();
    private volatile boolean closedInOrder;
    private volatile boolean writing;

    /** Guards the channel's receiving side and the following fields. */
    private final ReentrantLock receiving = new ReentrantLock();
    /** The last frames of a client that has left. The socket's buffer limits their size. */
    private final Queue<ControlFrame> lastFrames = new ArrayDeque<>();

    private boolean closeReceived;

    private StreamBridge(ControlChannel channel, Stream stream) {
        this.channel = channel;
        this.stream = stream;
    }

    /**
     * Copies in both directions, and blocks until the stream has been closed or reset. It closes the channel.
     *
     * @param awaitFinished blocks, after both directions have ended, until the remote peer has all data
     */
    public static void run(ControlChannel channel, Stream stream, Runnable awaitFinished) {
        // Only the other process knows where its data ends. If this host closes first, the stream must be reset.
        InternalStream.of(stream).outgoing().setUnfinished(true);
        StreamBridge bridge = new StreamBridge(channel, stream);
        Thread.ofVirtual().name("control stream").start(bridge::toPeer);
        Thread.ofVirtual().name("control stream probe").start(bridge::probeClient);
        try (channel) {
            bridge.toClient(awaitFinished);
        } finally {
            bridge.clientLeft.join();
        }
    }

    /** Returns a client's bytes to it, without any peer, until it closes the channel. That is reported as an exception. */
    public static void echo(ControlChannel channel) {
        while (true) {
            switch (channel.receive()) {
                case ControlFrame.Data data -> channel.send(data.bytes(), 0, data.bytes().length);
                case Message end -> {
                    channel.send(Message.of(ControlStream.END));
                    channel.send(Message.of(ControlStream.FINISHED));
                }
            }
        }
    }

    private void toClient(Runnable awaitFinished) {
        try {
            for (byte[] data = stream.read(); data.length > 0; data = stream.read()) {
                deliver(data);
            }
            report(Message.of(ControlStream.END));
            sentAll.join();
            if (!closedInOrder) {
                awaitFinished.run();
                report(Message.of(ControlStream.FINISHED));
            }
            clientLeft.join();
        } catch (PeerException e) {
            // If a write has failed first, its error is the cause.
            report(Message.failure(sentAll.isCompletedExceptionally() ? (PeerException) sentAll.exceptionNow() : e));
        } catch (CompletionException e) {
            report(Message.failure((PeerException) sentAll.exceptionNow()));
        }
    }

    /** If the client has left, its last frames decide between an orderly close and a reset, so a failure here decides nothing. */
    private void deliver(byte[] data) {
        try {
            for (int done = 0; done < data.length; done += ControlChannel.DATA_BYTES_MAX) {
                channel.send(data, done, Math.min(data.length - done, ControlChannel.DATA_BYTES_MAX));
            }
        } catch (PeerException left) {
            // The other thread notices this too.
        }
    }

    private void report(Message message) {
        try {
            channel.send(message);
        } catch (PeerException left) {
            // The other thread notices this too.
        }
    }

    private void toPeer() {
        try {
            while (!closedInOrder) {
                switch (nextFrame()) {
                    case ControlFrame.Data data -> write(data.bytes());
                    case Message message
                    when message.is(ControlStream.END) -> {
                        stream.closeWrite();
                        sentAll.complete(true);
                    }
                    case Message message -> closedInOrder = message.is(ControlStream.CLOSE);
                }
            }
            stream.close();
        } catch (PeerException resetOrEnded) {
            stream.reset();
        } finally {
            sentAll.complete(true);
            clientLeft.complete(true);
        }
    }

    /** Discards data once the stream has failed, because the client may not read before it has written. */
    private void write(byte[] data) {
        try {
            if (!sentAll.isDone()) {
                writing = true;
                stream.write(data);
            }
        } catch (PeerException e) {
            sentAll.completeExceptionally(e);
            if (e.code() == PeerException.Code.LIMITED) {
                stream.reset();
            }
        } finally {
            writing = false;
        }
    }

    private ControlFrame nextFrame() {
        receiving.lock();
        try {
            return lastFrames.isEmpty() ? receive() : lastFrames.remove();
        } finally {
            receiving.unlock();
        }
    }

    private ControlFrame receive() {
        ControlFrame frame = channel.receive();
        closeReceived |= frame instanceof Message message && message.is(ControlStream.CLOSE);
        return frame;
    }

    /** While a write to the peer blocks, the channel is not read, so only sending on it reveals that the client was killed. */
    private void probeClient() {
        try {
            while (!hasLeftWithin(PROBE_INTERVAL_MS)) {
                if (writing) {
                    channel.send(Message.of(ControlStream.PROBE));
                }
            }
        } catch (PeerException left) {
            if (!readLastFrames()) {
                stream.reset();
            }
        }
    }

    private boolean hasLeftWithin(long timeoutMs) {
        try {
            return clientLeft.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException | InterruptedException e) {
            return false;
        }
    }

    /** Returns whether the client had closed the stream in order before it left. */
    private boolean readLastFrames() {
        receiving.lock();
        try {
            while (true) {
                lastFrames.add(receive());
            }
        } catch (PeerException ended) {
            return closeReceived;
        } finally {
            receiving.unlock();
        }
    }
}
