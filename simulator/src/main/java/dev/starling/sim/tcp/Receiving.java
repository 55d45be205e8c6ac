package dev.starling.sim.tcp;

import dev.starling.sim.time.Happening;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The receiving half of a simulated TCP connection. It reorders flights and buffers them while the application does not
 * read.
 */
public final class Receiving implements Happening {
    /** The interval at which a window update is retried during a partition. */
    private static final long AGAIN_NS = 1_000_000_000;

    private final TcpConnection connection;
    private @Nullable TreeMap<Long, Segment> early;
    private @Nullable Deque<Segment> unread;
    private @Nullable TcpConnection sender;
    /** The sequence number up to which all data has arrived. */
    private long expected;
    /** The sequence number up to which the application has read. */
    private long read;

    private int room;
    private long measuredNs;
    private long measuredFrom;
    private boolean complete;
    private boolean told;
    private boolean reading = true;

    public Receiving(TcpConnection connection) {
        this.connection = connection;
        room = connection.wire().model().receiveBytes();
    }

    /** Returns whether all data up to the FIN has arrived. */
    public boolean complete() {
        return complete;
    }

    /** Returns whether the application has been notified of the end of the stream. */
    public boolean told() {
        return told;
    }

    /** Handles an arriving flight. */
    public void arrives(Segment flight) {
        TcpConnection from = flight.owner;
        if (from == null) {
            return;
        }
        sender = from;
        if (flight.seq > expected) {
            TreeMap<Long, Segment> later = early;
            if (later == null) {
                later = new TreeMap<>();
                early = later;
            }
            later.put(flight.seq, flight);
        } else if (flight.end() > expected) {
            take(flight);
            deliver();
        }
        acknowledge(flight, from);
        if (complete) {
            from.otherHasAll();
            connection.forget();
        }
    }

    private void take(Segment flight) {
        Segment next = flight;
        while (next != null) {
            expected = next.end();
            complete |= next.fin;
            Deque<Segment> queue = unread;
            if (queue == null) {
                queue = new ArrayDeque<>(2);
                unread = queue;
            }
            queue.add(next);
            TreeMap<Long, Segment> later = early;
            next = later == null ? null : later.remove(expected);
            if (later != null && later.isEmpty()) {
                early = null;
            }
        }
    }

    private void acknowledge(Segment flight, TcpConnection from) {
        TcpPlace own = connection.host.host;
        if (connection.wire().cut(own, from.host.host)) {
            // The flight has arrived, but its acknowledgement is lost, so the sender retransmits it.
            flight.lostByChance = false;
            from.lost(flight, connection.time().nowNs());
            return;
        }
        long atNs = connection.time().nowNs() + connection.wire().oneWayNs(own, from.host.host);
        from.sending.ack(atNs, flight.length, read + room);
    }

    /** Delivers buffered data while the application is reading. */
    private boolean deliver() {
        TcpUser link = connection.link();
        Deque<Segment> queue = unread;
        if (link == null || queue == null) {
            return false;
        }
        boolean any = false;
        boolean end = false;
        while (reading && !link.isOver() && !queue.isEmpty()) {
            Segment flight = queue.remove();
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
            told = true;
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
        if (twice > room) {
            room = (int) Math.min(twice, connection.wire().model().receiveBytesMax());
        }
        measuredNs = now;
        measuredFrom = read;
    }

    /** Discards all buffered data. */
    public void drop() {
        unread = null;
        early = null;
    }

    /** Enables or suspends delivery to the application. */
    public void reading(boolean wanted) {
        boolean resumes = wanted && !reading;
        reading = wanted;
        if (resumes) {
            connection.time().soon(() -> {
                if (deliver()) {
                    tellRoom();
                }
            });
        }
    }

    /** Sends a window update to a sender that may be waiting for it. */
    private void tellRoom() {
        TcpConnection from = sender;
        if (from == null || connection.gone()) {
            return;
        }
        TcpPlace own = connection.host.host;
        long now = connection.time().nowNs();
        if (connection.wire().cut(own, from.host.host)) {
            connection.time().schedule(now + AGAIN_NS, this);
        } else {
            from.sending.ack(now + connection.wire().oneWayNs(own, from.host.host), 0, read + room);
        }
    }

    @Override
    public void happen() {
        tellRoom();
    }
}
