package dev.starling.internal.host.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.host.link.SecuredLink;
import dev.starling.internal.libp2p.security.Secured;
import dev.starling.internal.libp2p.security.TlsMachine;
import dev.starling.internal.libp2p.swarm.ConnectionMachine;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.ConnectionStack;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.internal.quic.Closure;
import dev.starling.internal.quic.QuicConnection;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A QUIC connection as a link of the libp2p host. No bytes pass through the link; they only signal a poll. */
final class QuicLink implements SecuredLink, QuicSocket.Owner {
    /** libp2p has no protocol id for the multiplexing of a transport. */
    private static final String MUXER = "/quic-v1";

    private static final ByteBuffer POLL_SIGNAL = ByteBuffer.allocate(1).asReadOnlyBuffer();

    /** The datagrams that may await the connection's next turn. Further ones wait in their flow's queue, where they can expire. */
    private static final int UNSENT_DATAGRAMS_MAX = 8;

    private final QuicSocket socket;
    private final QuicConnection connection;
    private final Endpoint remote;
    private final @Nullable IpAddress dialed;
    private final Multiaddr remoteAddress;
    private final Frames frames;
    private @Nullable LinkHandler handler;
    private boolean reading = true;
    private boolean finished;
    private long receivedDatagrams;

    /** A snapshot for other threads. */
    private volatile QuicConnection.Statistics statistics;

    QuicLink(QuicSocket socket, QuicConnection connection) {
        this.socket = socket;
        this.connection = connection;
        remote = connection.remoteAddress();
        remoteAddress = QuicAddress.multiaddr(remote);
        dialed = connection.dialedAddress();
        frames = new Frames();
        statistics = connection.statistics();
        count(statistics.sentPackets(), statistics.lostPackets());
    }

    void begin(LinkAcceptor owner) {
        socket.transport.counters.open.incrementAndGet();
        handler = owner.accepted(this);
        changed();
    }

    /** Passes the connection's events to the host. */
    @Override
    public void changed() {
        QuicConnection.Statistics before = statistics;
        QuicConnection.Statistics now = connection.statistics();
        statistics = now;
        count(now.sentPackets() - before.sentPackets(), now.lostPackets() - before.lostPackets());
        try {
            deliver();
        } finally {
            endIfClosed();
        }
    }

    private void count(long sentPackets, long lostPackets) {
        socket.transport.counters.packetsSent.addAndGet(sentPackets);
        socket.transport.counters.packetsLost.addAndGet(lostPackets);
    }

    @Override
    public SortedMap<String, Long> counters() {
        QuicConnection.Statistics now = statistics;
        return new TreeMap<>(Map.of(
                "rtt-us", TimeUnit.NANOSECONDS.toMicros(now.rttNs()),
                "min-rtt-us", TimeUnit.NANOSECONDS.toMicros(now.minRttNs()),
                "packets-sent", now.sentPackets(),
                "packets-lost", now.lostPackets(),
                "window-bytes", now.windowBytes(),
                "in-flight-bytes", now.bytesInFlight(),
                "mtu-bytes", (long) now.datagramBytes()));
    }

    @Override
    public int backlogBytes(int unsentBytes) {
        return connection.hasSendableData() ? Math.clamp(connection.unsentBytes(), 0, Integer.MAX_VALUE) : 0;
    }

    private void deliver() {
        LinkHandler current = handler;
        if (current != null && reading && !isClosedLocally()) {
            if (connection.receivedDatagrams() > receivedDatagrams) {
                receivedDatagrams = connection.receivedDatagrams();
                current.received(POLL_SIGNAL.duplicate());
            } else {
                current.poll(POLL_SIGNAL.duplicate());
            }
            frames.poll();
            current.pause();
        }
    }

    private void endIfClosed() {
        // While reading is suspended, the data that preceded a remote close waits until the end of the draining period.
        Closure closure = connection.closure();
        if (closure != null && (reading || connection.state() != QuicConnection.State.DRAINING)) {
            end(finished ? CloseCode.FINISHED.code : Closures.code(closure), Closures.reason(closure));
        }
    }

    @Override
    public void end(String code, String reason) {
        socket.forget(connection);
        socket.transport.counters.open.decrementAndGet();
        socket.transport.counters.increment("links-closed-" + code);
        LinkHandler current = handler;
        handler = null;
        if (current != null) {
            current.closed(code, reason);
        }
    }

    private boolean isClosedLocally() {
        return connection.state() == QuicConnection.State.CLOSING;
    }

    @Override
    public ConnectionStack connection(ConnectionSetup setup) {
        return connection(setup, YamuxMachine.Growth.UNLIMITED);
    }

    @Override
    public ConnectionStack connection(ConnectionSetup setup, YamuxMachine.Growth growth) {
        PublicKey key = Objects.requireNonNull(connection.remoteKey());
        Secured secured = new Secured(key, key.peerId(), Optional.empty(), TlsMachine.PROTOCOL);
        ConnectionStack stack =
                new ConnectionMachine(setup, secured, MUXER, new QuicMultiplexer(connection, setup.yamux(), growth));
        if (connection.isRemoteStarling()) {
            stack.allowEarlyFin();
        }
        return stack;
    }

    @Override
    public DatagramFrames datagramFrames() {
        return frames;
    }

    @Override
    public LinkLoop loop() {
        return socket.transport.loop;
    }

    @Override
    public Multiaddr localAddress() {
        return QuicAddress.multiaddr(new Endpoint(
                dialed == null ? socket.port.sourceFor(remote) : dialed,
                socket.port.local().port()));
    }

    @Override
    public Multiaddr remoteAddress() {
        return remoteAddress;
    }

    @Override
    public void write(ByteBuffer data) {
        data.position(data.limit());
    }

    /** Does nothing, because each write has already woken the socket. */
    @Override
    public void flush() {}

    /** Closes the connection. The multiplexer has already waited for the acknowledgments. */
    @Override
    public void finish() {
        finished |= !isClosedLocally();
        abort();
    }

    @Override
    public void abort() {
        connection.close(0);
    }

    @Override
    public void reading(boolean wanted) {
        reading = wanted;
        if (wanted) {
            connection.reportAgain();
        }
    }

    private final class Frames extends DatagramFrames {
        private final boolean negotiated = connection.datagramBytesMax() >= BYTES_MAX;
        private boolean full;

        @Override
        public boolean isNegotiated() {
            return negotiated;
        }

        @Override
        public boolean isWritable() {
            return connection.unsentDatagrams() < UNSENT_DATAGRAMS_MAX;
        }

        @Override
        public boolean send(ByteBuffer frame) {
            byte[] copy = new byte[frame.remaining()];
            frame.get(copy);
            boolean taken = connection.sendDatagram(Bytes.wrap(copy));
            full |= !isWritable();

            return taken;
        }

        void poll() {
            for (Bytes frame = connection.pollDatagram(); frame != null; frame = connection.pollDatagram()) {
                dispatch(ByteBuffer.wrap(frame.backingArray()));
            }
            if (full && isWritable()) {
                full = false;
                notifyWritable();
            }
        }
    }
}
