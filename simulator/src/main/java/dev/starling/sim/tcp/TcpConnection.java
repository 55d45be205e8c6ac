package dev.starling.sim.tcp;

import dev.starling.core.Endpoint;
import dev.starling.sim.time.VirtualTime;
import org.jspecify.annotations.Nullable;

/**
 * The kernel state of one end of a simulated TCP connection. It outlives its {@link TcpUser} until the remote side has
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
    private static final long SECOND = 1_000_000_000;

    /** The callback for the result of a dial. */
    public interface Opening {
        void connected(TcpConnection connection);

        void failed(String code);
    }

    private enum State {
        SYN_SENT,
        SYN_RECEIVED,
        ESTABLISHED,
        GONE
    }

    public final TcpHost host;
    public final Endpoint local;
    public final Endpoint remote;
    public final long begunNs;
    public final Sending sending;
    public final Receiving receiving;
    private State state = State.SYN_SENT;
    private @Nullable Opening opening;
    private @Nullable TcpUser link;
    /** The remote host, once a segment has arrived from it. */
    private @Nullable TcpPlace other;

    private @Nullable TcpConnection otherEnd;
    private boolean otherHasAll;

    public TcpConnection(TcpHost host, Endpoint local, Endpoint remote, @Nullable Opening opening) {
        this.host = host;
        this.local = local;
        this.remote = remote;
        this.opening = opening;
        begunNs = host.wire.time().nowNs();
        sending = new Sending(this);
        receiving = new Receiving(this);
    }

    public TcpWire wire() {
        return host.wire;
    }

    public VirtualTime time() {
        return host.wire.time();
    }

    /** Sets the user that reads and writes this connection. */
    public void serve(TcpUser value) {
        link = value;
    }

    @Nullable
    public TcpUser link() {
        return link;
    }

    public boolean gone() {
        return state == State.GONE;
    }

    /** Returns the round-trip time without queueing, in nanoseconds. */
    public long roundTripNs() {
        TcpPlace there = other;
        return there == null ? SECOND : wire().oneWayNs(host.host, there) + wire().oneWayNs(there, host.host);
    }

    public void dial() {
        wire().send(Segment.control(Segment.Kind.SYN, this));
    }

    private void say(Segment.Kind kind) {
        wire().send(Segment.control(kind, this));
    }

    /** Handles a segment for this connection. */
    public void receive(Segment segment) {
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
            case RST -> ends(opening != null ? "refused" : "reset", "the other side has reset the connection");
        }
    }

    private void syn(Segment segment) {
        switch (state) {
            case SYN_SENT, SYN_RECEIVED -> {
                otherEnd = segment.owner;
                // In SYN_SENT, this is a simultaneous open (RFC 9293 §3.5).
                state = State.SYN_RECEIVED;
                say(Segment.Kind.SYN_ACK);
            }
            case ESTABLISHED, GONE -> {
                if (segment.owner == otherEnd) {
                    return;
                }
                // The remote host has lost this connection and is opening a new one.
                ends("reset", "the other side has restarted the connection");
                host.receive(segment, segment.from(), segment.to());
            }
        }
    }

    private void synAck(Segment segment) {
        if (state == State.SYN_SENT) {
            state = State.ESTABLISHED;
            otherEnd = segment.owner;
            say(Segment.Kind.ACK);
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
        Opening dialed = opening;
        opening = null;
        if (dialed == null) {
            host.established(this);
        } else {
            dialed.connected(this);
        }
    }

    /** Called when a segment of this connection has been lost, or will be at a future time. */
    public void lost(Segment segment, long atNs) {
        if (gone()) {
            return;
        }
        switch (segment.kind) {
            case SYN, SYN_ACK, ACK ->
                time().schedule(
                                Math.max(time().nowNs(), segment.sentNs + (SECOND << segment.attempts)),
                                segment.isMissed());
            case DATA -> sending.lost(segment, atNs);
            case RST -> {}
        }
    }

    /** Called when the sender has detected a loss. */
    public void missed(Segment segment) {
        if (gone()) {
            return;
        }
        switch (segment.kind) {
            case SYN, SYN_ACK, ACK -> {
                if (segment.attempts >= wire().model().synRetries()) {
                    ends("timeout", "no answer after " + segment.attempts + " retransmissions");
                } else if (state == stateOf(segment.kind)) {
                    segment.attempts++;
                    wire().send(segment);
                }
            }
            case DATA -> sending.missed(segment);
            case RST -> {}
        }
    }

    /** Returns the state in which a handshake segment is still retransmitted. */
    private static State stateOf(Segment.Kind kind) {
        return switch (kind) {
            case SYN -> State.SYN_SENT;
            case SYN_ACK -> State.SYN_RECEIVED;
            case ACK, DATA, RST -> State.ESTABLISHED;
        };
    }

    /** Called when the remote side has received all data including the FIN. */
    public void otherHasAll() {
        otherHasAll = true;
        forget();
    }

    /** Removes the connection once both directions are complete. */
    public void forget() {
        if (otherHasAll && receiving.complete() && !gone()) {
            goes();
        }
    }

    private void goes() {
        state = State.GONE;
        opening = null;
        host.remove(this);
    }

    /** Aborts the connection with a reset, without notifying the local user. */
    public void abort() {
        if (!gone()) {
            boolean known = state != State.SYN_SENT;
            goes();
            sending.drop();
            receiving.drop();
            if (known) {
                say(Segment.Kind.RST);
            }
        }
    }

    /**
     * Resets the connection because of a fault injection rule. The remote side learns of it after the path's latency.
     */
    public void tornDown() {
        time().soon(() -> {
            Opening dialed = opening;
            abort();
            if (dialed != null) {
                dialed.failed("reset");
            }
            tell("reset", "the connection was reset in the network");
        });
    }

    /** Closes the connection because its host is stopping, with or without a reset. */
    public void closedByHost(boolean tells) {
        Opening dialed = opening;
        if (tells) {
            abort();
        } else {
            goes();
        }
        time().now(() -> {
            if (dialed != null) {
                dialed.failed("closed");
            }
            tell(tells ? "aborted" : "crashed", tells ? "the peer is closed" : "the host is down");
        });
    }

    private void tell(String code, String reason) {
        TcpUser user = link;
        if (user != null) {
            user.over(code, reason);
        }
    }

    /** Ends the connection because of the remote side or the path. */
    public void ends(String code, String reason) {
        if (gone()) {
            return;
        }
        Opening dialed = opening;
        goes();
        sending.drop();
        receiving.drop();
        if (dialed != null) {
            dialed.failed(code);
        }
        tell(code, reason);
    }
}
