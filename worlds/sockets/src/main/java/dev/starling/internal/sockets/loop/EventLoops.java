package dev.starling.internal.sockets.loop;

import dev.starling.internal.host.errno.Errno;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.host.platform.Uninterruptibly;
import dev.starling.internal.http.netty.SocketBuffers;
import dev.starling.internal.sockets.socket.LoopThreads;
import dev.starling.internal.sockets.udp.BufferedSecureRandom;
import dev.starling.peer.PeerException;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The event loops of a world: daemon threads named {@code starling-io-N}, each started when it is first needed. Thread-safe. */
public final class EventLoops implements AutoCloseable {
    /** The default number of loops in a world. */
    public static final int DEFAULT_COUNT = SocketBuffers.ARENAS;

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

    private final NettyTransport transport;
    private final @Nullable Loop[] loops;
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
    private boolean closed;

    /** One event loop, and a random generator that only its thread uses. */
    public record Loop(int number, EventLoop io, RandomGenerator random) {}

    /** Creates the pool without starting a thread. */
    public EventLoops(NettyTransport transport, int count) {
        this.transport = transport;
        loops = new @Nullable Loop[count];
    }

    /** Returns the loop with this index, modulo the number of loops. */
    public synchronized Loop loop(int index) {
        int number = Math.floorMod(index, loops.length);
        if (closed) {
            throw new PeerException(PeerException.Code.CLOSED, "the world is closed; open another");
        }
        Loop loop = loops[number];
        if (loop == null) {
            loop = new Loop(number, start(number), new BufferedSecureRandom());
            loops[number] = loop;
        }
        return loop;
    }

    private EventLoop start(int number) {
        try {
            return new SingleThreadIoEventLoop(null, threads(number), transport.handlers());
        } catch (RuntimeException e) {
            throw cannotStart(e);
        }
    }

    /** Returns the exception for a loop that Netty could not create. */
    public static PeerException cannotStart(RuntimeException cause) {
        return new PeerException(
                PeerException.Code.CANNOT_BIND,
                "cannot start an event loop: " + Errno.describe(cause) + "; a loop needs three file descriptors, so "
                        + Platform.current().openFilesAdvice(),
                cause);
    }

    /** Rethrows an exception unless it comes from {@link #cannotStart}. A later attempt to start that loop may succeed. */
    public static void rethrowUnlessCannotStart(PeerException failure) {
        if (failure.code() != PeerException.Code.CANNOT_BIND) {
            throw failure;
        }
    }

    /** Netty's own thread class releases its cached buffers when the thread ends. */
    private ThreadFactory threads(int number) {
        return task -> {
            Thread thread = new FastThreadLocalThread(LoopThreads.marking(task), "starling-io-" + number);
            thread.setDaemon(true);
            threads.add(thread);
            return thread;
        };
    }

    /** Stops the threads and waits for them. Idempotent. Must not be called on a loop. */
    @Override
    public void close() {
        List<EventLoop> running = new ArrayList<>();
        synchronized (this) {
            closed = true;
            for (Loop loop : loops) {
                if (loop != null) {
                    running.add(loop.io());
                }
            }
        }
        for (EventLoop loop : running) {
            if (loop.inEventLoop()) {
                throw new IllegalStateException(
                        "an event loop cannot wait for its own termination; close from another thread");
            }
            loop.shutdownGracefully(0, SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
        // A loop reports its termination while its thread is still releasing buffers.
        threads.forEach(thread -> Uninterruptibly.await(thread::join));
    }
}
