package dev.starling.internal.simulator.tcp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Endpoint;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.simulator.time.VirtualTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The kernel state of one end of a simulated TCP connection. It outlives its {@link TcpConnectionListener} until the remote side has
 * received everything.
 *
 * <pre>
 *            SYN─►                       ◄─SYN, SYN-ACK─►
 *   dial ──► SYN_SENT ─────┐         ┌── SYN_RECEIVED ◄── listen
 *               │   ◄─SYN  └────►────┘         │ ◄─ACK or data
 *               │ ◄─SYN-ACK, ACK─►             ▼
 *               └──────────────────────► ESTABLISHED ── both FINs arrived, reset, timeout ──► GONE
 * </pre>
 */
public final class TcpConnection {
    /** The callback for the result of a dial. */
    public interface DialListener {
        void connected(TcpConnection connection);

        void failed(String code);
    }

    private enum State {
        SYN_SENT,
        SYN_RECEIVED,
        ESTABLISHED,
        GONE
    }

    /** The driver that has dialed or accepted this connection. Several drivers can share a host. */
    public @Nullable Object owner;

    public final TcpStack host;
    public final Endpoint local;
    public final Endpoint remote;
    public final long begunNs;
    public final TcpSender sending;
    public final TcpReceiver receiving;

    private State state = State.SYN_SENT;
    private @Nullable DialListener dialListener;
    private @Nullable TcpConnectionListener link;
    /** The remote host, once a segment has arrived from it. */
    private @Nullable TcpNode other;

    private @Nullable Object otherEnd;
    /** Stands for this end at the other one, which must not keep this host in memory. */
    private final Object identity = new Object();

    private boolean allDelivered;

    public TcpConnection(TcpStack host, Endpoint local, Endpoint remote, @Nullable DialListener dialListener) {

        this.host = host;
        this.local = local;
        this.remote = remote;
        this.dialListener = dialListener;
        begunNs = host.wire.time().nowNs();
        sending = new TcpSender(this);
        receiving = new TcpReceiver(this);
    }

    TcpParameters parameters() {
        return wire().model();
    }

    public TcpNetwork wire() {
        return host.wire;
    }

    public VirtualTime time() {
        return host.wire.time();
    }

    /** Sets the user that reads and writes this connection. */
    public void serve(TcpConnectionListener value) {
        link = value;
    }

    @Nullable
    public TcpConnectionListener link() {
        return link;
    }

    public boolean gone() {
        return state == State.GONE;
    }

    /** Returns the round-trip time without queueing, in nanoseconds. */
    public long roundTripNs() {
        TcpNode there = other;
        return there == null ? SECOND : wire().oneWayNs(host.host, there) + wire().oneWayNs(there, host.host);
    }

    public void dial() {

        wire().send(TcpSegment.control(TcpSegment.Kind.SYN, this));
    }

    private void sendControl(TcpSegment.Kind kind) {
        wire().send(TcpSegment.control(kind, this));
    }

    /** Handles a segment for this connection. */
    public void receive(TcpSegment segment) {
        other = segment.host;
        switch (segment.kind) {
            case SYN -> syn(segment);
            case SYN_ACK -> synAck(segment);
            case ACK -> answered();
            case DATA -> {
                answered();
                if (state == State.ESTABLISHED) {
                    receiving.arrives(segment);
                }
            }

            case RST ->
                fail(
                        dialListener != null ? CloseCode.REFUSED.code : CloseCode.RESET.code,
                        "the other side has reset the connection");
        }
    }

    private static @Nullable Object identityOf(TcpSegment segment) {
        TcpConnection sender = segment.owner;
        return sender == null ? null : sender.identity;
    }

    private void syn(TcpSegment segment) {
        switch (state) {
            case SYN_SENT, SYN_RECEIVED -> {
                otherEnd = identityOf(segment);
                // In SYN_SENT, this is a simultaneous open (RFC 9293 §3.5).
                state = State.SYN_RECEIVED;
                sendControl(TcpSegment.Kind.SYN_ACK);
            }
            case ESTABLISHED, GONE -> {
                if (Objects.equals(identityOf(segment), otherEnd)) {
                    return;
                }
                // The remote host has lost this connection and is opening a new one.
                fail(CloseCode.RESET.code, "the other side has restarted the connection");
                host.receive(segment, segment.from(), segment.to());
            }
        }
    }

    private void synAck(TcpSegment segment) {
        if (state == State.SYN_SENT) {
            state = State.ESTABLISHED;
            otherEnd = identityOf(segment);
            sendControl(TcpSegment.Kind.ACK);
            connected();
        } else {
            answered();
        }
    }

    private void answered() {
        if (state == State.SYN_RECEIVED) {
            state = State.ESTABLISHED;
            connected();
        }
    }

    private void connected() {
        DialListener dialed = dialListener;
        dialListener = null;
        if (dialed == null) {
            host.established(this);
        } else {
            dialed.connected(this);
        }
    }

    /** Called when a segment of this connection has been lost, or will be at a future time. */
    public void lost(TcpSegment segment, long atNs) {
        if (gone()) {
            return;
        }
        switch (segment.kind) {
            case SYN, SYN_ACK, ACK ->
                time().schedule(
                                Math.max(time().nowNs(), segment.sentNs + (SECOND << segment.attempts)),
                                segment.lossDetected());
            case DATA -> sending.lost(segment, atNs);
            case RST -> {}
        }
    }

    /** Called when the sender has detected a loss. */
    public void onLossDetected(TcpSegment segment) {
        if (gone()) {
            return;
        }
        switch (segment.kind) {
            case SYN, SYN_ACK, ACK -> {
                if (segment.attempts >= parameters().synRetries()) {
                    fail(CloseCode.TIMEOUT.code, "no answer after " + segment.attempts + " retransmissions");
                } else if (state == stateOf(segment.kind)) {
                    segment.attempts++;
                    wire().send(segment);
                }
            }
            case DATA -> sending.onLossDetected(segment);
            case RST -> {}
        }
    }

    /** Returns the state in which a handshake segment is still retransmitted. */
    private static State stateOf(TcpSegment.Kind kind) {
        return switch (kind) {
            case SYN -> State.SYN_SENT;
            case SYN_ACK -> State.SYN_RECEIVED;
            case ACK, DATA, RST -> State.ESTABLISHED;
        };
    }

    /** Called when the remote side has received all data including the FIN. */
    public void markAllDelivered() {
        allDelivered = true;
        removeIfComplete();
    }

    /** Removes the connection once both directions are complete. */
    public void removeIfComplete() {
        if (allDelivered && receiving.complete() && !gone()) {
            remove();
        }
    }

    private void remove() {
        state = State.GONE;
        dialListener = null;
        receiving.forgetSender();
        host.remove(this);
    }

    /** Aborts the connection with a reset, without notifying the local user. */
    public void abort() {
        if (!gone()) {
            boolean known = state != State.SYN_SENT;
            remove();
            sending.drop();
            receiving.drop();
            if (known) {
                sendControl(TcpSegment.Kind.RST);
            }
        }
    }

    /**
     * Resets the connection because of a fault injection rule. The remote side learns of it after the path's latency.
     */
    public void tornDown() {
        time().soon(this::resetBothEnds);
    }

    void resetBothEnds() {
        DialListener dialed = dialListener;
        abort();
        time().soon(() -> {
            if (dialed != null) {
                dialed.failed(CloseCode.RESET.code);
            }
            notifyUser(CloseCode.RESET.code, "the connection was reset in the network");
        });
    }

    /** Closes the connection because its host is stopping, with or without a reset. */
    public void closedByHost(boolean sendReset) {
        DialListener dialed = dialListener;
        if (sendReset) {
            abort();
        } else {
            remove();
        }
        time().now(() -> {
            if (dialed != null) {
                dialed.failed(CloseCode.CLOSED.code);
            }
            notifyUser(sendReset ? "aborted" : "crashed", sendReset ? "the peer is closed" : "the host is down");
        });
    }

    private void notifyUser(String code, String reason) {
        TcpConnectionListener user = link;
        if (user != null) {
            user.over(code, reason);
        }
    }

    /** Ends the connection because of the remote side or the path. */
    public void fail(String code, String reason) {
        if (gone()) {
            return;
        }
        DialListener dialed = dialListener;
        remove();
        sending.drop();
        receiving.drop();
        if (dialed != null) {
            dialed.failed(code);
        }
        notifyUser(code, reason);
    }
}
