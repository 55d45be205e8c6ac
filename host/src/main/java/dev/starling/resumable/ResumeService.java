package dev.starling.resumable;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.libp2p.stream.StreamOwner;
import dev.starling.internal.host.problems.MemoryLimits;
import dev.starling.internal.host.serving.StreamRetirement;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.resume.CloseReason;
import dev.starling.internal.libp2p.resume.ResumeCodec;
import dev.starling.internal.libp2p.resume.ResumeFrame;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Creates, finds and ends the resumable streams of one host. This class is thread-safe. */
final class ResumeService implements StreamOwner, StreamRetirement {
    final ByteBudget.Group<ResumingStream> backlogs;
    private final ProtocolHost host;
    private final InternalHost carrierHost;
    private final StreamRegistry streams;
    private final PathKeeper paths;
    private final AtomicLong carrierIds = new AtomicLong();
    private volatile Runnable emptied = () -> {};
    private volatile boolean closing;
    private volatile Bytes idPrefix = Bytes.EMPTY;

    ResumeService(ProtocolHost host) {
        this.host = host;
        carrierHost = InternalHost.of(host);
        backlogs = carrierHost.budgets().get(HeapBudgets.Use.BACKLOGS).group();
        // The second half is for the waiting streams of an opener that was killed.
        streams = new StreamRegistry(2 * carrierHost.yamux().streams().inboundMax());
        paths = new PathKeeper(host, streams::all, this::resume);
    }

    LinkLoop loop() {
        return host.eventLoop();
    }

    InternalHost carrierHost() {
        return carrierHost;
    }

    HeapBudgets budgets() {
        return InternalHost.of(host).budgets();
    }

    void count(String event) {
        host.incrementCounter(event);
    }

    void spawn(String name, Runnable task) {
        host.spawn(name, task);
    }

    void streamEvicted() {
        count("stream-evicted");
        InternalHost.of(host)
                .reached(MemoryLimits.stalledStream(
                        InternalHost.of(host).budgets().get(HeapBudgets.Use.BACKLOGS)));
    }

    void listenerFailed(RuntimeException cause) {
        InternalHost.of(host).handlerFailed("a listener of a resumable stream", cause);
    }

    void checkSoon() {
        paths.checkSoon();
    }

    // ---- outbound streams

    /** Begins to open a stream; see {@link StreamOpening}. */
    Pending<Optional<ResumingStream>> open(
            HostConnection connection, String protocol, long timeoutNs, boolean announced) {
        Pending<Optional<ResumingStream>> result = host.pending();
        new Carrier(
                        carrierIds.incrementAndGet(),
                        connection,
                        new StreamOpening(this, protocol, timeoutNs, announced, result))
                .open(ResumeCodec.openProtocol(protocol));
        return result;
    }

    /** Creates a stream with a random id. Runs on the carrier's event loop. */
    ResumingStream newOutbound(Carrier first, String protocol, long timeoutNs) {
        byte[] id = new byte[ResumeCodec.STREAM_ID_BYTES];
        first.connection.loop().random().nextBytes(id);
        ByteBuffer.wrap(id).put(idPrefix.backingArray());
        return new ResumingStream(
                this, new StreamKey(first.connection.remote(), Bytes.wrap(id), true), protocol, timeoutNs, first);
    }

    private void resume(ResumingStream stream, HostConnection connection) {
        Carrier carrier = new Carrier(carrierIds.incrementAndGet(), connection, stream.driver);
        if (stream.driver.attach(carrier)) {
            carrier.open(ResumeCodec.RESUME_PROTOCOL);
        }
    }

    // ---- inbound streams

    /** Returns the service for the first carriers of a protocol's streams. */
    StreamService acceptor(String protocol, long timeoutNs, StreamHandler handler) {
        return awaitingFirstFrame((carrier, frame) -> {
            if (!(frame instanceof ResumeFrame.Open open)) {
                refuse(carrier, CloseReason.VIOLATION);
                return;
            }
            StreamKey key = new StreamKey(carrier.connection.remote(), open.stream(), false);
            if (closing || !makeRoom(key)) {
                refuse(carrier, CloseReason.BUSY);
                return;
            }
            ResumingStream stream = new ResumingStream(this, key, protocol, timeoutNs, carrier);
            if (register(stream)) {
                stream.adopt(carrier, frame);
                carrierHost.serve(stream, handler);
            } else {
                refuse(carrier, CloseReason.UNKNOWN);
            }
        });
    }

    private boolean makeRoom(StreamKey key) {
        if (!streams.hasRoomFor(key.remote())) {
            InternalHost.of(host).reached(streams.limitFor(key.remote()));
            streams.victimFor(key.remote()).ifPresent(victim -> {
                count("resume-evicted");
                victim.abandon(new PeerException(
                        PeerException.Code.BUSY,
                        "the stream for " + victim.protocol()
                                + " was ended while it waited to resume, because there are too many streams"));
            });
        }
        return streams.hasRoomFor(key.remote());
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(ResumeCodec.RESUME_PROTOCOL, awaitingFirstFrame(this::onResume));
    }

    private void onResume(Carrier carrier, ResumeFrame frame) {
        if (!(frame instanceof ResumeFrame.Resume resume)) {
            refuse(carrier, CloseReason.VIOLATION);
            return;
        }
        // The key includes the authenticated peer id, so knowing a stream's id gives another peer nothing.
        ResumingStream stream =
                streams.findOrRefuse(new StreamKey(carrier.connection.remote(), resume.stream(), false));
        if (stream == null) {
            refuse(carrier, CloseReason.UNKNOWN);
        } else {
            stream.adopt(carrier, frame);
        }
    }

    private void refuse(Carrier carrier, CloseReason reason) {
        count("resume-refused-" + reason.code());
        carrier.refuse(reason);
    }

    private StreamService awaitingFirstFrame(BiConsumer<Carrier, ResumeFrame> first) {
        Carrier.Owner owner = new Carrier.Owner() {
            @Override
            public void received(Carrier carrier, ResumeFrame frame, ByteBuffer data) {
                first.accept(carrier, frame);
            }

            @Override
            public void poll(Carrier carrier, ByteBuffer into) {}

            @Override
            public void lost(Carrier carrier, String code, String reason) {
                if (code.equals(Carrier.MALFORMED)) {
                    count("resume-refused-" + CloseReason.VIOLATION.code());
                }
            }
        };
        return connection -> new Carrier(carrierIds.incrementAndGet(), connection, owner).use();
    }

    // ---- the life of a stream

    /** Starts to watch a stream, and returns false if its id has been used. */
    boolean register(ResumingStream stream) {
        if (!streams.add(stream)) {
            return false;
        }
        carrierHost.publish(
                new ConnectionEvent.StreamOpened(stream.connection(), stream.protocol(), stream.key.opener()));
        paths.start();
        return true;
    }

    /** Called under the stream's lock when it has moved to another carrier. */
    void resumed() {
        count("resume-succeeded");
        paths.checkSoon();
    }

    /** Called under the stream's lock when its machine has ended. */
    void ended(ResumingStream stream, CloseReason reason) {
        if (!streams.remove(stream)) {
            return;
        }
        if (reason != CloseReason.FINISHED
                && reason != CloseReason.RESET
                && reason != CloseReason.STOPPING
                && reason != CloseReason.CLOSED) {
            count("resume-failed-" + reason.code());
        }
        loop().execute(() -> {
            carrierHost.publish(new ConnectionEvent.StreamClosed(
                    stream.connection(), stream.protocol(), stream.key.opener(), reason.code()));
            if (streams.isEmpty()) {
                emptied.run();
            }
        });
    }

    @Override
    public void prefixIds(Bytes prefix) {
        idPrefix = prefix;
    }

    @Override
    public void end(PeerId remote, Predicate<Connection> connections, Predicate<Bytes> ids, String reason) {
        retire(
                remote,
                stream -> !stream.key.opener() && ids.test(stream.key.id()) && connections.test(stream.connection()),
                reason);
    }

    @Override
    public void endAll(PeerId remote, String reason) {
        retire(remote, any -> true, reason);
    }

    private void retire(PeerId remote, Predicate<ResumingStream> condition, String reason) {
        for (ResumingStream stream : streams.all()) {
            if (stream.key.remote().equals(remote) && condition.test(stream)) {
                count("resume-retired");
                stream.abandon(new PeerException(
                        PeerException.Code.RESET,
                        "the stream for " + stream.protocol() + " has ended, because " + reason));
            }
        }
    }

    // ---- the host's events

    @Override
    public void interruptReaders() {
        closing = true;
        streams.all().forEach(ResumingStream::interruptReaders);
    }

    @Override
    public void endStreams(Runnable listener) {
        emptied = listener;
        streams.all().forEach(ResumingStream::end);
    }

    @Override
    public boolean isEmpty() {
        return streams.isEmpty();
    }

    @Override
    public boolean isDelivering() {
        return streams.all().stream()
                .anyMatch(stream -> stream.undeliveredBytes() > 0 && stream.driver.waitingSinceNs() == Env.NEVER);
    }

    @Override
    public long undeliveredBytes() {
        return streams.all().stream()
                .mapToLong(ResumingStream::undeliveredBytes)
                .sum();
    }

    @Override
    public void abandonStreams() {
        streams.all()
                .forEach(stream ->
                        stream.abandon(new PeerException(PeerException.Code.CLOSED, "the local peer is closed")));
        // The budget outlives this host, and must not retain it through streams that were never closed.
        backlogs.forget();
    }

    @Override
    public void end() {
        abandonStreams();
        paths.stop();
    }
}
