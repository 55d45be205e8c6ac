package dev.starling.overlay.live.spread;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.runner.DropLog;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.EOFException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives frames over libp2p streams of one protocol. Each direction has its own stream, which is opened for
 * the first frame and closed when idle. The first frame holds the opener's address, and each frame has a big-endian u32
 * length prefix. Thread-safe.
 */
public final class StreamLinks implements AutoCloseable {
    /** Receives frames and link failures. */
    public interface Receiver {
        /**
         * Receives a frame.
         *
         * @throws IllegalArgumentException for a protocol violation, which resets the stream
         */
        void received(int from, byte[] frame);

        /** Reports that a peer is unreachable or that a stream with it has failed. */
        void down(int peer);
    }

    private static final int FRAME_BYTES_MAX = 64 << 10;
    private static final Duration CONNECT = Duration.ofSeconds(5);
    /** The number of frames queued for a slow reader. Further ones are dropped, which the overlays tolerate. */
    private static final int QUEUE_MAX = 1024;

    private final World world;
    private final Peer peer;
    private final String protocol;
    private final PeerNumbers book;
    private final Duration idle;
    private final Receiver receiver;
    private final Map<Integer, Outgoing> outgoing = new TreeMap<>();
    private final Map<Integer, Integer> incoming = new TreeMap<>();
    /** All open streams, which are reset on close. Their order is fixed, so that a simulation repeats. */
    private final Set<Stream> streams = new CopyOnWriteArraySet<>();

    private long dropped;
    private volatile boolean closed;

    /**
     * Registers the protocol.
     *
     * @param idle the time after which an unused outbound stream is closed
     */
    public StreamLinks(World world, Peer peer, String protocol, PeerNumbers book, Duration idle, Receiver receiver) {
        this.world = world;
        this.peer = peer;
        this.protocol = protocol;
        this.book = book;
        this.idle = idle;
        this.receiver = receiver;
        InternalHost.of(ProtocolHost.of(peer)).inFlight().ignore(protocol);
        peer.handle(protocol, this::serve);
    }

    /** Sends a frame, dialing if necessary. It never blocks, and the frame may be lost. */
    public void send(int to, byte[] frame) {
        Outgoing fresh = null;
        Pending<Boolean> woken = null;
        synchronized (outgoing) {
            if (closed) {
                return;
            }
            Outgoing out = outgoing.get(to);
            if (out == null) {
                out = new Outgoing(to);
                outgoing.put(to, out);
                fresh = out;
            }
            if (out.queue.size() < QUEUE_MAX) {
                out.queue.add(frame);
            } else {
                dropped++;
                DropLog.report(dropped, "frames of " + protocol + " were dropped because a peer does not read them");
            }
            woken = out.wake;
        }
        if (fresh != null) {
            world.spawn(peer.label() + " to " + to, fresh::run);
        } else if (woken != null) {
            woken.complete(true);
        }
    }

    private void serve(Stream stream) {
        int from = -1;
        try {
            track(stream);
            Multiaddr address = Multiaddr.of(Bytes.wrap(read(stream)));
            if (!address.peerId().equals(Optional.of(stream.connection().remote()))) {
                throw new IllegalArgumentException("the address belongs to another peer: " + address);
            }
            from = book.number(address);
            opened(from, 1);
            while (true) {
                receiver.received(from, read(stream));
            }
        } catch (EOFException finished) {
            opened(from, -1);
            hangUpIfUnused(from, stream.connection());
        } catch (PeerException | IllegalArgumentException broken) {
            stream.reset();
            if (from >= 0) {
                opened(from, -1);
                down(from);
            }
        } finally {
            streams.remove(stream);
        }
    }

    private void track(Stream stream) {
        streams.add(stream);
        if (closed) {
            stream.reset();
        }
    }

    private static byte[] read(Stream stream) throws EOFException {
        byte[] first = new byte[1];
        if (stream.read(first, 0, 1) < 0) {
            throw new EOFException();
        }
        byte[] rest = stream.readExactly(3);
        int length = (first[0] & 0xff) << 24 | (rest[0] & 0xff) << 16 | (rest[1] & 0xff) << 8 | (rest[2] & 0xff);
        if (length < 0 || length > FRAME_BYTES_MAX) {
            throw new IllegalArgumentException("a frame of " + Integer.toUnsignedLong(length) + " bytes");
        }
        return stream.readExactly(length);
    }

    private static byte[] withLength(byte[] frame) {
        return ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array();
    }

    /** Returns the size of a frame with its length prefix. */
    public static int sizeOf(byte[] frame) {
        return Integer.BYTES + frame.length;
    }

    private void opened(int from, int change) {
        synchronized (outgoing) {
            incoming.merge(from, change, (one, other) -> one + other == 0 ? null : one + other);
        }
    }

    private void hangUpIfUnused(int number, Connection connection) {
        boolean unused;
        synchronized (outgoing) {
            unused = !closed && !outgoing.containsKey(number) && !incoming.containsKey(number);
        }
        if (unused) {
            connection.close();
        }
    }

    private void down(int number) {
        synchronized (outgoing) {
            if (closed) {
                return;
            }
        }
        receiver.down(number);
    }

    /** Resets all streams, which the remote peers observe like a closed socket. */
    @Override
    public void close() {
        List<Pending<Boolean>> sleeping = new ArrayList<>();
        synchronized (outgoing) {
            closed = true;
            for (Outgoing out : outgoing.values()) {
                if (out.wake != null) {
                    sleeping.add(out.wake);
                }
            }
            outgoing.clear();
        }
        sleeping.forEach(wake -> wake.complete(true));
        streams.forEach(Stream::reset);
    }

    /** The outbound queue for one peer. Its task ends when the queue has been idle. */
    private final class Outgoing {
        final ArrayDeque<byte[]> queue = new ArrayDeque<>();
        private final int to;

        @Nullable
        Pending<Boolean> wake;

        Outgoing(int to) {
            this.to = to;
        }

        void run() {
            try {
                Stream stream = open();
                track(stream);
                try (stream) {
                    for (byte[] frame = next(); frame != null; frame = next()) {
                        stream.write(withLength(frame));
                    }
                } finally {
                    streams.remove(stream);
                }
                hangUpIfUnused(to, stream.connection());
            } catch (PeerException unreachable) {
                forget();
                down(to);
            }
        }

        /**
         * Opens the stream. A connection that the remote peer is closing accepts no streams, so a new one is dialed
         * then.
         */
        private Stream open() {
            Multiaddr address = book.address(to);
            Connection connection = peer.connect(List.of(address), CONNECT);
            byte[] hello = withLength(book.address(PeerNumbers.SELF).bytes().toArray());
            try {
                Stream stream = connection.open(protocol);
                stream.write(hello);
                return stream;
            } catch (PeerException closing) {
                Stream stream =
                        peer.dialNewConnection(List.of(address), CONNECT).open(protocol);
                stream.write(hello);
                return stream;
            }
        }

        /** Waits for the next frame. Returns null when the stream should be closed. */
        private byte @Nullable [] next() {
            while (true) {
                Pending<Boolean> woken = world.pending();
                synchronized (outgoing) {
                    byte[] frame = queue.poll();
                    if (frame != null || closed) {
                        return closed ? null : frame;
                    }
                    wake = woken;
                }
                if (woken.await(idle).isEmpty()) {
                    synchronized (outgoing) {
                        if (queue.isEmpty()) {
                            outgoing.remove(to, this);
                            return null;
                        }
                    }
                }
            }
        }

        private void forget() {
            synchronized (outgoing) {
                outgoing.remove(to, this);
            }
        }
    }
}
