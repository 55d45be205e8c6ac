package dev.starling.rpc;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.services.Deadline;
import dev.starling.peer.Connection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The caller, the deadline and the cancellation of a call that a handler is serving. This class is thread-safe and does not
 * block.
 */
public final class RpcCall {
    private final ProtocolHost host;
    private final Connection connection;
    private final Deadline deadline;
    private final Thread handlerThread = Thread.currentThread();

    private final List<Runnable> listeners = new ArrayList<>(0);
    private @Nullable Runnable interrupt;
    private boolean finished;
    private volatile boolean cancelled;

    /** Call this on the handler's thread. */
    RpcCall(ProtocolHost host, Connection connection, Deadline deadline) {
        this.host = host;
        this.connection = connection;
        this.deadline = deadline;
    }

    /** Returns the caller's peer id, which the connection's handshake has authenticated. */
    public PeerId caller() {
        return connection.remote();
    }

    /** Returns the connection on which the call arrived. */
    public Connection connection() {
        return connection;
    }

    /**
     * Returns how much longer the caller waits, or zero once the call {@linkplain #isCancelled is cancelled}. The value is too
     * high by the time that the request took to arrive. Use it as the timeout of nested calls.
     */
    public Duration remaining() {
        return cancelled ? Duration.ZERO : deadline.remaining();
    }

    /**
     * Returns whether a response would be discarded: the caller has cancelled the call, its deadline has passed, its
     * connection is lost, or a drain has cut it off.
     */
    public boolean isCancelled() {
        return cancelled || deadline.isExpired();
    }

    /** Returns whether no time {@linkplain #remaining remains}, which is the same as {@link #isCancelled}. */
    public boolean isExpired() {
        return isCancelled();
    }

    /**
     * Adds a listener that runs on a new thread if the call is cancelled before the handler returns, or has been cancelled
     * already. Use it to stop work elsewhere, such as a nested call or a database statement.
     */
    public void onCancel(Runnable listener) {
        Objects.requireNonNull(listener, "listener");
        synchronized (listeners) {
            if (!cancelled) {
                listeners.add(listener);
                return;
            }
        }
        notifyListener(listener);
    }

    /**
     * Makes a cancellation interrupt the handler's thread, which ends its sleeps and nested calls. An exception that the
     * handler then throws is not reported. Any caller can cause this interrupt, and an interrupt closes a {@code FileChannel}
     * or socket that the thread is using, so do not call this if the handler uses a shared one.
     *
     * @throws IllegalStateException if this is not the handler's thread
     */
    public void interruptOnCancel() {
        if (!Thread.currentThread().equals(handlerThread)) {
            throw new IllegalStateException("call interruptOnCancel on the handler's own thread, or use onCancel");
        }
        synchronized (listeners) {
            interrupt = InternalHost.of(host).interrupter();
            if (cancelled) {
                handlerThread.interrupt();
            }
        }
    }

    /** Called on any thread when the call's stream has ended. */
    void cancel() {
        List<Runnable> toNotify;
        synchronized (listeners) {
            if (finished) {
                return;
            }
            cancelled = true;
            if (interrupt != null) {
                interrupt.run();
            }
            toNotify = List.copyOf(listeners);
            listeners.clear();
        }
        toNotify.forEach(this::notifyListener);
    }

    private void notifyListener(Runnable listener) {
        host.spawn("RPC cancellation", listener);
    }

    /** Records that the handler has returned. */
    void finish() {
        synchronized (listeners) {
            finished = true;
            listeners.clear();
        }
    }

    boolean wasInterrupted() {
        synchronized (listeners) {
            return cancelled && interrupt != null;
        }
    }
}
