package dev.starling.internal.simulator.tcp;

import dev.starling.internal.simulator.time.SimEvent;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The receiving half of a simulated TCP connection. It reorders flights and buffers them while the application does not
 * read.
 */
public final class TcpReceiver implements SimEvent {
    /** The interval at which a window update is retried during a partition. */
    private static final long WINDOW_UPDATE_RETRY_NS = 1_000_000_000;

    private final TcpConnection connection;
    private @Nullable TreeMap<Long, TcpSegment> outOfOrder;
    private @Nullable Deque<TcpSegment> unread;
    private @Nullable TcpConnection sender;
    /** The sequence number up to which all data has arrived. */
    private long expected;
    /** The sequence number up to which the application has read. */
    private long read;

    private int window;
    private long measuredNs;
    private long measuredFrom;
    private boolean complete;
    private boolean endDelivered;
    private boolean reading = true;

    public TcpReceiver(TcpConnection connection) {
        this.connection = connection;
        window = connection.parameters().receiveBytes();
    }

    /** Returns whether all data up to the FIN has arrived. */
    public boolean complete() {
        return complete;
    }

    /** Returns whether the application has been notified of the end of the stream. */
    public boolean endDelivered() {
        return endDelivered;
    }

    /** Handles an arriving flight. */
    public void arrives(TcpSegment flight) {
        TcpConnection from = flight.owner;
        if (from == null) {
            return;
        }
        sender = from;
        if (flight.seq > expected) {
            TreeMap<Long, TcpSegment> later = outOfOrder;
            if (later == null) {
                later = new TreeMap<>();
                outOfOrder = later;
            }
            later.put(flight.seq, flight);
        } else if (flight.end() > expected) {
            take(flight);
            deliver();
        }
        acknowledge(flight, from);
        if (complete) {
            from.markAllDelivered();
            connection.removeIfComplete();
        }
    }

    private void take(TcpSegment flight) {
        TcpSegment next = flight;
        while (next != null) {
            expected = next.end();
            complete |= next.fin;
            Deque<TcpSegment> queue = unread;
            if (queue == null) {
                queue = new ArrayDeque<>(2);
                unread = queue;
            }
            queue.add(next);
            TreeMap<Long, TcpSegment> later = outOfOrder;
            next = later == null ? null : later.remove(expected);
            if (later != null && later.isEmpty()) {
                outOfOrder = null;
            }
        }
    }

    private void acknowledge(TcpSegment flight, TcpConnection from) {
        TcpNode own = connection.host.host;
        if (connection.wire().isPartitioned(own, from.host.host)) {
            // The flight has arrived, but its acknowledgement is lost, so the sender retransmits it.
            flight.lossWasTransient = false;
            from.lost(flight, connection.time().nowNs());
            return;
        }
        long atNs = connection.time().nowNs() + connection.wire().oneWayNs(own, from.host.host);
        from.sending.ack(atNs, flight.length, read + window);
        from.sending.revealLossesBefore(flight, atNs);
    }

    /** Delivers buffered data while the application is reading. */
    private boolean deliver() {
        TcpConnectionListener link = connection.link();
        Deque<TcpSegment> queue = unread;
        if (link == null || queue == null) {
            return false;
        }
        boolean any = false;
        boolean end = false;
        while (reading && !link.isOver() && !queue.isEmpty()) {
            TcpSegment flight = queue.remove();
            read += flight.length;
            end |= flight.fin;
            if (flight.length > 0) {
                any = true;
                link.received(ByteBuffer.wrap(flight.data, flight.offset, flight.length)
                        .slice());
            }
        }
        if (queue.isEmpty()) {
            unread = null;
        }
        measure();
        if (any) {
            link.pause();
        }
        if (end) {
            endDelivered = true;
            link.ended();
        }
        return any;
    }

    /** Performs dynamic right-sizing: the window grows to twice what was read in a round trip. */
    private void measure() {
        long now = connection.time().nowNs();
        if (now - measuredNs < connection.roundTripNs()) {
            return;
        }
        long twice = 2 * (read - measuredFrom);
        if (twice > window) {
            window = (int) Math.min(twice, connection.parameters().receiveBytesMax());
        }
        measuredNs = now;
        measuredFrom = read;
    }

    /** Discards all buffered data. */
    public void drop() {
        unread = null;
        outOfOrder = null;
    }

    /** Called when the connection is gone, so that an application that still refers to it does not keep the remote host in memory. */
    void forgetSender() {
        sender = null;
    }

    /** Enables or suspends delivery to the application. */
    public void reading(boolean wanted) {
        boolean resumes = wanted && !reading;
        reading = wanted;
        if (resumes) {
            connection.time().soon(() -> {
                if (deliver()) {
                    sendWindowUpdate();
                }
            });
        }
    }

    /** Sends a window update to a sender that may be waiting for it. */
    private void sendWindowUpdate() {
        TcpConnection from = sender;
        if (from == null || connection.gone()) {
            return;
        }
        TcpNode own = connection.host.host;
        long now = connection.time().nowNs();
        if (connection.wire().isPartitioned(own, from.host.host)) {
            connection.time().schedule(now + WINDOW_UPDATE_RETRY_NS, this);
        } else {
            from.sending.ack(now + connection.wire().oneWayNs(own, from.host.host), 0, read + window);
        }
    }

    @Override
    public void fire() {
        sendWindowUpdate();
    }
}
