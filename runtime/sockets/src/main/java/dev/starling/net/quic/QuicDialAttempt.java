package dev.starling.net.quic;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.tcp.LinkFault;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkLoop;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One QUIC connection attempt. It runs on the socket's loop; other threads only take part in the race between success,
 * failure and cancellation.
 */
final class QuicDialAttempt implements Dialing {
    private enum State {
        DIALING,
        CONNECTED,
        /** The failure is queued on the host's event loop. */
        FAILING,
        OVER
    }

    private final QuicTransport transport;
    private final Multiaddr address;
    private final LinkAcceptor acceptor;
    private final Failure failure;
    private final AtomicReference<State> state = new AtomicReference<>(State.DIALING);
    private volatile @Nullable Runnable closing;

    QuicDialAttempt(QuicTransport transport, Multiaddr address, LinkAcceptor acceptor, Failure failure) {
        this.transport = transport;
        this.address = address;
        this.acceptor = acceptor;
        this.failure = failure;
    }

    LinkAcceptor acceptor() {
        return acceptor;
    }

    boolean isOver() {
        return state.get() != State.DIALING;
    }

    /** Sets the action that closes the attempt's connection, and runs it if the attempt has been cancelled already. */
    void onCancel(Runnable close) {
        closing = close;
        if (state.get() == State.OVER) {
            close.run();
        }
    }

    /** Marks the handshake as complete. Returns false if the attempt was cancelled or has failed. */
    boolean connected() {
        return state.compareAndSet(State.DIALING, State.CONNECTED);
    }

    /** Fails the attempt. Any thread may call this, and only the first outcome counts. */
    void failed(LinkFault fault, String reason) {
        if (!state.compareAndSet(State.DIALING, State.FAILING)) {
            return;
        }
        transport.counts().dialFailed(fault);
        LinkLoop home = transport.home();
        home.execute(() -> {
            if (state.compareAndSet(State.FAILING, State.OVER)) {
                failure.failed(fault.code, "cannot connect to " + address + ": " + reason);
            }
        });
    }

    @Override
    public void cancel() {
        if (state.compareAndSet(State.DIALING, State.OVER)) {
            Runnable close = closing;
            if (close != null) {
                close.run();
            }
        } else {
            state.compareAndSet(State.FAILING, State.OVER);
        }
    }
}
