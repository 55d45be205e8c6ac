package dev.starling.internal.host.transport;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.driver.LoopEnv;
import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.MultiplexedStreams;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a transport yields: one connection that authenticates a remote peer and carries streams to it. Its {@link Owner} passes {@link
 * ConnectionInput}s in, one at a time, and gets {@link ConnectionOutput}s back. It is confined to its {@link #loop}, unless a method states
 * otherwise.
 *
 * <pre>
 *   handOver ─► attach ─► start ─► Ready ─► streams … ─► Closed ─► finish ─► Owner.closed
 *                                                       abort, or the path fails ─┘
 * </pre>
 */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public abstract class TransportConnection {
    /** The time that the remote peer gets to close its side after this side has finished. */
    private static final long CLOSING_NS = 2 * SECOND;
    /** The time for which the last bytes wait if the remote peer does not read. */
    private static final long STALL_NS = 10 * SECOND;

    /** The receiver of a connection's events. Only {@link #out} is called from inside the connection's own methods. */
    public interface Owner {
        /** Handles an event of the connection or of one of its streams. Its buffer is valid only during this call. */
        void out(ConnectionOutput output);

        /** Passes the transport's own input to {@link #handle}, in turn with those of the streams. */
        void feed(ConnectionInput input);

        /**
         * Like {@link #feed}, for an input that belongs to a batch.
         *
         * @param heard whether the remote peer has sent something, which shows that the path works
         */
        void feedInBatch(ConnectionInput input, boolean heard);

        /** Follows the last input of a batch, unless the connection closes first. */
        void batchEnded();

        /** Called last, with the arguments of {@link LinkHandler#closed}. */
        void closed(String code, String reason);
    }

    private final LinkLoop loop;
    private final LoopEnv<ConnectionOutput> env;
    private @Nullable Owner owner;
    private @Nullable MultiplexedStreams multiplexed;
    /** The timer that aborts the connection if the remote peer does not close in time. */
    private LinkLoop.@Nullable Timer closeTimer;

    private boolean finishing;
    private boolean closeSent;

    @SuppressWarnings("this-escape") // The environment has no output before the first input.
    protected TransportConnection(LinkLoop loop) {
        this.loop = loop;
        env = new LoopEnv<>(loop, this::out);
    }

    // ---- for the owner

    /** Returns the event loop. May be called from any thread. */
    public final LinkLoop loop() {
        return loop;
    }

    /** Returns the local address without a peer id. May be called from any thread. */
    public abstract Multiaddr localAddress();

    /** Returns the observed remote address without a peer id. May be called from any thread. */
    public abstract Multiaddr remoteAddress();

    /**
     * Builds the connection's layers, and returns the top one. The owner calls this once, and may read that layer's state.
     *
     * @param windows the memory budget within which receive windows grow
     */
    public final MultiplexedStreams attach(ConnectionSetup setup, YamuxMachine.Growth windows) {
        multiplexed = build(setup, windows);
        return multiplexed;
    }

    /** Begins the handshake, or reports its result, and delivers the remote peer's events from now on. */
    public abstract void start();

    /** Handles one input. Its outputs reach {@link Owner#out} before this method returns. */
    public abstract void handle(ConnectionInput input);

    /** Returns when the connection needs {@link ConnectionInput.Tick}. */
    public long deadlineNs() {
        return multiplexed().deadlineNs();
    }

    /** Starts to send what the inputs since the last call have produced. */
    public final void flush() {
        transmit();
        // Received data causes a flush too, and must not extend the time of a peer that does not read.
        if (closeTimer == null || !hasUnsentBytes()) {
            finishIfSent();
        }
    }

    /** Closes the connection once the following {@link #flush} has sent everything. Call this after {@link ConnectionOutput.Closed}. */
    public final void finish() {
        finishing = true;
    }

    /** Closes the connection immediately, and may lose written bytes. {@link Owner#closed} follows. */
    public abstract void abort();

    /** Returns whether the transport knows which bytes have arrived, which it does if it has its own streams. */
    public boolean acknowledges() {
        return true;
    }

    /** Returns the written bytes that wait for the network, and not for the remote peer's readers. */
    public int backlogBytes() {
        return 0;
    }

    /** Returns the number of inbound streams that were reset because too many were open. */
    public long refusedStreams() {
        return 0;
    }

    /** Returns the limits of the relay that carries this connection, or null if there is none. */
    public @Nullable CircuitQuota quota() {
        return null;
    }

    /** Returns the unreliable frames, or null if the transport has none. May be called from any thread. */
    public @Nullable DatagramFrames datagramFrames() {
        return null;
    }

    /** Returns the values of {@link dev.starling.peer.Connection#counters}. May be called from any thread. */
    public SortedMap<String, Long> counters() {
        return Collections.emptySortedMap();
    }

    // ---- for the transport

    /** Implements {@link #attach}. */
    protected abstract MultiplexedStreams build(ConnectionSetup setup, YamuxMachine.Growth windows);

    /** Implements {@link #flush}. */
    protected abstract void transmit();

    /** Returns whether written bytes would be lost by {@link #closeGracefully}. A transport that acknowledges has waited for them. */
    protected boolean hasUnsentBytes() {
        return false;
    }

    /** Tells the remote peer that this side has finished. */
    protected abstract void closeGracefully();

    /** Passes an output of the connection's layers to the owner. */
    protected void out(ConnectionOutput output) {
        owner().out(output);
    }

    /** Gives the connection to its owner. */
    protected final void handOver(ConnectionAcceptor acceptor) {
        owner = acceptor.accepted(this);
    }

    /** Returns the owner, which exists after {@link #handOver}. */
    protected final Owner owner() {
        return Objects.requireNonNull(owner);
    }

    /** Returns the top layer, which exists after {@link #attach}. */
    protected final MultiplexedStreams multiplexed() {
        return Objects.requireNonNull(multiplexed);
    }

    /** Returns the environment for one input of the connection's layers. */
    protected final Env<ConnectionOutput> env() {
        return env.refreshTime();
    }

    /** Continues after {@link #finish}, and restarts the time for which the remote peer may read and close. */
    protected final void finishIfSent() {
        if (!finishing || closeSent) {
            return;
        }
        closeSent = !hasUnsentBytes();
        if (closeSent) {
            closeGracefully();
        }
        if (closeTimer == null) {
            closeTimer = loop.timer(this::abort);
        }
        closeTimer.at(loop.nowNs() + (closeSent ? CLOSING_NS : STALL_NS));
    }

    /** Tells the owner, if there is one, that the connection has closed. */
    protected final void reportClosed(String code, String reason) {
        closeSent = true;
        if (closeTimer != null) {
            closeTimer.at(Env.NEVER);
        }
        if (owner != null) {
            owner.closed(code, reason);
        }
    }
}
