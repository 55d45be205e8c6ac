package dev.starling.topics;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.RendezvousLimits;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.rendezvous.RendezvousBook;
import dev.starling.internal.libp2p.rendezvous.RendezvousCodec;
import dev.starling.internal.libp2p.rendezvous.RendezvousMessage;
import dev.starling.internal.libp2p.rendezvous.RendezvousTalk;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * A libp2p rendezvous server, at which peers register under a name and discover each other. Run it on a well-known
 * public peer with {@code options.protocol(new RendezvousPoint())}. Gossipsub peers that are connected to it use it automatically.
 *
 * <p>An instance belongs to one peer and is safe for the host's threads. Applications only construct it, and the host
 * calls its methods.
 */
public final class RendezvousPoint implements HostProtocol {
    /** A registration takes about 600 bytes, so a full point takes a thirty-second of the heap. */
    private static final long HEAP_BYTES_PER_REGISTRATION = 32 * 600;
    /** The responses on one stream that may wait for a client. Its further requests are not read until then. */
    private static final int UNSENT_BYTES_MAX = 64 << 10;
    /**
     * The time for which the registrations of a disconnected Starling peer last. Such a peer reconnects and registers again while it is
     * running. Other implementations may disconnect, and rely on the TTL.
     */
    private static final long ABSENCE_NS = 120 * SECOND;

    private static final String TAG = "rendezvous";
    /** The connection manager weight of a registered Starling peer, which equals that of a relay reservation. */
    private static final int WEIGHT = 10;

    private final @Nullable RendezvousLimits configured;
    private @Nullable Running running;

    /** Creates a server whose number of registrations follows the size of the heap. */
    public RendezvousPoint() {
        configured = null;
    }

    /** Creates a server with the given limits for registrations. */
    public RendezvousPoint(RendezvousLimits limits) {
        configured = Objects.requireNonNull(limits, "limits");
    }

    private static RendezvousLimits limitsFor(long heapBytes) {
        RendezvousLimits least = RendezvousLimits.DEFAULT;
        int total = Math.clamp(heapBytes / HEAP_BYTES_PER_REGISTRATION, least.registrations(), 10_000_000);
        return least.registrations(total).registrationsPerPeer(Math.max(least.registrationsPerPeer(), total / 16));
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                RendezvousCodec.PROTOCOL,
                connection -> new StreamUse<>(
                        RendezvousTalk.answering(), new ClientStream(Objects.requireNonNull(running), connection)));
    }

    @Override
    public void begin(ProtocolHost given) {
        running = configured == null
                ? new Running(
                        given,
                        limitsFor(InternalHost.of(given).budgets().heapBytes()),
                        "give the JVM a larger heap (-Xmx)")
                : new Running(given, configured, "raise it (RendezvousLimits)");
    }

    @Override
    public void connected(PeerId peer) {
        Objects.requireNonNull(running).onConnected(peer);
    }

    @Override
    public void disconnected(PeerId peer) {
        Objects.requireNonNull(running).onDisconnected(peer);
    }

    /** The state of a point that has begun. Runs on the host's event loop. */
    private static final class Running {
        final ProtocolHost host;
        private final RendezvousLimits limits;
        private final String remedy;
        private final RendezvousBook book;
        /** The connected Starling peers that have registered. */
        private final Set<PeerId> present = new HashSet<>();

        private final ExpiringMap<PeerId, Boolean> absent;

        Running(ProtocolHost host, RendezvousLimits limits, String remedy) {
            this.host = host;
            this.limits = limits;
            this.remedy = remedy;
            book = new RendezvousBook(limits, host.eventLoop().random(), this::report);
            absent = new ExpiringMap<>(limits.registrations());
        }

        void onConnected(PeerId peer) {
            removeAbsent();
            if (absent.remove(peer, host.eventLoop().nowNs()) != null) {
                setPresent(peer);
            }
        }

        private void setPresent(PeerId peer) {
            if (present.add(peer)) {
                host.tagPeer(peer, TAG, WEIGHT);
            }
        }

        void onDisconnected(PeerId peer) {
            if (present.remove(peer)) {
                host.tagPeer(peer, TAG, 0);
                absent.put(peer, true, host.eventLoop().nowNs() + ABSENCE_NS);
            }
        }

        private void removeAbsent() {
            long nowNs = host.eventLoop().nowNs();
            absent.expire(nowNs).forEach(left -> book.removePeer(left.key(), nowNs));
        }

        /** Responds to some of a stream's requests. */
        List<ByteBuffer> respond(HostConnection connection, Queue<RendezvousMessage> requests) {
            removeAbsent();
            List<ByteBuffer> responses = new ArrayList<>();
            for (int bytes = 0; bytes < UNSENT_BYTES_MAX && !requests.isEmpty(); ) {
                RendezvousMessage request = requests.remove();
                if (request instanceof RendezvousMessage.Register
                        && connection.isOpen()
                        && StarlingPeers.isStarling(connection)) {
                    setPresent(connection.remote());
                }
                RendezvousMessage response = book.answer(
                        connection.remote(),
                        request,
                        host.eventLoop().nowNs(),
                        host.eventLoop().random());
                if (response != null) {
                    host.incrementCounter("rendezvous-answered");
                    responses.add(RendezvousTalk.framed(response));
                    bytes += responses.getLast().remaining();
                }
            }
            return responses;
        }

        private void report(RendezvousBook.Shortage shortage) {
            String total = limits.registrations() + " registrations";
            Limit limit = switch (shortage) {
                case FULL -> new Limit("rendezvous-full", "refused to register a topic", total, remedy);
                case EVICTED ->
                    new Limit(
                            "rendezvous-evicted",
                            "evicted a topic of the peer that had registered most",
                            total,
                            remedy);
                case REGISTRATIONS_OF_PEER ->
                    new Limit(
                            "rendezvous-of-peer",
                            "refused to register a topic",
                            limits.registrationsPerPeer() + " registrations for each peer",
                            remedy);
                case RATE ->
                    new Limit(
                            "rendezvous-rate",
                            "refused a rendezvous request",
                            Math.max(30, limits.registrationsPerPeer())
                                    + " requests and 30 new peer records a minute for each peer",
                            remedy);
            };
            InternalHost.of(host)
                    .problems()
                    .limits()
                    .reached(limit, host.eventLoop().nowNs());
        }
    }

    /** One client stream, which may carry many requests. Runs on its connection's event loop. */
    private static final class ClientStream implements StreamUse.Result<Boolean> {
        private final Running point;
        private final HostConnection connection;
        /** The host's event loop removes the requests. */
        private final Queue<RendezvousMessage> requests = new ConcurrentLinkedQueue<>();

        private @Nullable OpenedStream stream;
        private int unsentBytes;
        private boolean responding;
        private boolean finished;

        ClientStream(Running point, HostConnection connection) {
            this.point = point;
            this.connection = connection;
        }

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public int waitingBytesMax() {
            return RendezvousCodec.MESSAGE_BYTES_MAX + 2 * UNSENT_BYTES_MAX;
        }

        @Override
        public void received(ByteBuffer data) {
            byte[] copy = new byte[data.remaining()];
            data.get(copy);
            try {
                requests.add(RendezvousCodec.decode(Bytes.wrap(copy)));
            } catch (IllegalArgumentException malformed) {
                point.host.incrementCounter("rendezvous-malformed");
                Objects.requireNonNull(stream).reset();
                return;
            }
            advance();
        }

        @Override
        public void sent(int bytes) {
            unsentBytes -= bytes;
            advance();
        }

        @Override
        public void finished() {
            finished = true;
            advance();
        }

        private void advance() {
            OpenedStream open = Objects.requireNonNull(stream);
            open.reading(!responding && unsentBytes < UNSENT_BYTES_MAX);
            if (responding || unsentBytes >= UNSENT_BYTES_MAX) {
                return;
            }
            if (!requests.isEmpty()) {
                responding = true;
                point.host.eventLoop().execute(() -> {
                    List<ByteBuffer> responses = point.respond(connection, requests);
                    connection.loop().execute(() -> write(open, responses));
                });
            } else if (finished) {
                open.finish();
            }
        }

        private void write(OpenedStream open, List<ByteBuffer> responses) {
            for (ByteBuffer response : responses) {
                unsentBytes += response.remaining();
                open.write(response);
            }
            responding = false;
            advance();
        }

        @Override
        public void ended(String code, String reason) {}
    }
}
