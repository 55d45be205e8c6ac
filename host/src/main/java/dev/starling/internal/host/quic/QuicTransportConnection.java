package dev.starling.internal.host.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.TransportConnection;
import dev.starling.internal.libp2p.security.Secured;
import dev.starling.internal.libp2p.security.TlsMachine;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.swarm.MultiplexedStreams;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.internal.quic.Closure;
import dev.starling.internal.quic.QuicConnection;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An established QUIC connection as the host sees it. Its TLS handshake has authenticated the remote peer. */
final class QuicTransportConnection extends TransportConnection implements QuicSocket.Owner {
    /** libp2p has no protocol id for the multiplexing of a transport. */
    private static final String MUXER = "/quic-v1";

    /** The datagrams that may await the connection's next turn. Further ones wait in their flow's queue, where they can expire. */
    private static final int UNSENT_DATAGRAMS_MAX = 8;

    private final QuicSocket socket;
    private final QuicConnection connection;
    private final Endpoint remote;
    private final @Nullable IpAddress dialed;
    private final Multiaddr remoteAddress;
    private final Frames frames;
    private @Nullable QuicMultiplexer multiplexer;
    private boolean started;
    private boolean finished;
    private boolean ended;
    private long receivedDatagrams;

    /** A snapshot for other threads. */
    private volatile QuicConnection.Statistics statistics;

    QuicTransportConnection(QuicSocket socket, QuicConnection connection) {
        super(socket.transport.loop);
        this.socket = socket;
        this.connection = connection;
        remote = connection.remoteAddress();
        remoteAddress = QuicAddress.multiaddr(remote);
        dialed = connection.dialedAddress();
        frames = new Frames();
        statistics = connection.statistics();
        count(statistics.sentPackets(), statistics.lostPackets());
    }

    void begin(ConnectionAcceptor acceptor) {
        socket.transport.counters.open.incrementAndGet();
        handOver(acceptor);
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
    public int backlogBytes() {
        return connection.hasSendableData() ? Math.clamp(connection.unsentBytes(), 0, Integer.MAX_VALUE) : 0;
    }

    private void deliver() {
        if (started && !ended && !isClosedLocally()) {
            boolean heard = connection.receivedDatagrams() > receivedDatagrams;
            receivedDatagrams = connection.receivedDatagrams();
            owner().feedInBatch(new ConnectionInput.Poll(), heard);
            frames.poll();
            owner().batchEnded();
        }
    }

    private void endIfClosed() {
        // Until the host has started the connection, the data that preceded a remote close waits until the end of the
        // draining period.
        Closure closure = connection.closure();
        if (closure != null && (started || connection.state() != QuicConnection.State.DRAINING)) {
            end(finished ? CloseCode.FINISHED.code : Closures.code(closure), Closures.reason(closure));
        }
    }

    @Override
    public void end(String code, String reason) {
        socket.forget(connection);
        socket.transport.counters.open.decrementAndGet();
        socket.transport.counters.increment("links-closed-" + code);
        ended = true;
        reportClosed(code, reason);
    }

    private boolean isClosedLocally() {
        return connection.state() == QuicConnection.State.CLOSING;
    }

    @Override
    protected MultiplexedStreams build(ConnectionSetup setup, YamuxMachine.Growth windows) {
        multiplexer = new QuicMultiplexer(connection, setup.yamux(), windows);
        MultiplexedStreams streams = new MultiplexedStreams(setup);
        if (connection.isRemoteStarling()) {
            streams.allowEarlyFin();
        }
        return streams;
    }

    @Override
    public void start() {
        owner().feed(new ConnectionInput.Begin());
        started = true;
        connection.reportAgain();
    }

    @Override
    public void handle(ConnectionInput input) {
        if (input instanceof ConnectionInput.Begin && !multiplexed().isClosed()) {
            PublicKey key = Objects.requireNonNull(connection.remoteKey());
            Secured secured = new Secured(key, key.peerId(), Optional.empty(), TlsMachine.PROTOCOL);
            multiplexed().start(secured, MUXER, Objects.requireNonNull(multiplexer), env());
        } else {
            multiplexed().handle(input, env());
        }
    }

    @Override
    public DatagramFrames datagramFrames() {
        return frames;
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

    /** Does nothing, because each write has already woken the socket. */
    @Override
    protected void transmit() {}

    /** Closes the connection. The multiplexer has already waited for the acknowledgments. */
    @Override
    protected void closeGracefully() {
        finished |= !isClosedLocally();
        abort();
    }

    @Override
    public void abort() {
        connection.close(0);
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
