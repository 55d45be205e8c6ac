package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.MalformedUpdate;
import dev.starling.encoding.PeerId;
import dev.starling.internal.documents.rooms.RoomInput;
import dev.starling.internal.documents.rooms.RoomMachine;
import dev.starling.internal.host.problems.Limit;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Carries ephemeral updates, such as cursor movements, directly between neighbours, on one stream per direction. In the
 * topic, each update would be signed, verified by every peer, and forwarded to peers that already have it. The receiver
 * opens the stream once it has seen such an update of the sender in the topic, and acknowledges every third message with one byte.
 */
final class EphemeralStreams {
    static final String PROTOCOL = "/starling/glimpses/1.0.0";

    private static final int MESSAGE_BYTES_MAX = 1 << 20;
    /** The delay before reopening a stream to a neighbour that did not respond or closed it. */
    private static final long RETRY_NS = 5_000_000_000L;

    private static final byte[] ACK = {1};

    /** Bounds the streams that all documents of a peer open to one neighbour, so that other protocols keep theirs. Thread-safe. */
    static final class Slots {
        /** A quarter of the streams that a connection admits by default. */
        private static final int PER_NEIGHBOUR_MAX = 64;

        private static final Limit LIMIT = new Limit(
                "room-cursor-streams",
                "received a room's cursors through its topic instead of a direct stream",
                PER_NEIGHBOUR_MAX + " such streams to one peer",
                "the cursors still arrive, but less often");

        private final Map<PeerId, Integer> used = new HashMap<>();

        private synchronized boolean acquire(PeerId neighbour) {
            boolean free = used.getOrDefault(neighbour, 0) < PER_NEIGHBOUR_MAX;
            if (free) {
                used.merge(neighbour, 1, Integer::sum);
            }
            return free;
        }

        private synchronized void release(PeerId neighbour) {
            used.computeIfPresent(neighbour, (any, count) -> count == 1 ? null : count - 1);
        }
    }

    private final Slots slots;
    private final Peer peer;
    private final ProtocolHost host;
    private final DocumentKeys keys;
    private final RandomGenerator random;
    private final Consumer<RoomInput> machine;
    private final Map<PeerId, Inbox<Bytes>> receivers = new ConcurrentHashMap<>();
    /** The neighbours from which this peer receives updates. */
    private final Set<PeerId> senders = ConcurrentHashMap.newKeySet();
    /** The time of the last request to each neighbour. Accessed only on the host's event loop. */
    private final Map<PeerId, Long> askedNs = new HashMap<>();

    private final Map<PeerId, Stream> inbound = new ConcurrentSkipListMap<>();
    private final Set<Stream> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    EphemeralStreams(SharedResources shared, DocumentKeys keys, Consumer<RoomInput> machine) {
        slots = shared.ephemeralSlots();
        peer = shared.peer();
        host = shared.host();
        random = shared.random();
        this.keys = keys;
        this.machine = machine;
    }

    // ---- sending

    /** Sends updates on an incoming stream until the receiver leaves. */
    void answer(Stream stream) {
        PeerId to = stream.connection().remote();
        Inbox<Bytes> receiver = host.inbox(
                "ephemeral updates for " + to, updates -> write(stream, updates), Bytes::length, ended -> {});
        Inbox<Bytes> before = receivers.put(to, receiver);
        if (before != null) {
            before.close();
        }
        machine.accept(new RoomInput.Near(to, true));
        try {
            open.add(stream);
            while (!closed && stream.read(new byte[1], 0, 1) > 0) {
                machine.accept(new RoomInput.Took(to));
            }
        } catch (PeerException gone) {
            // The receiver is gone.
        } finally {
            receiver.close();
            open.remove(stream);
            stream.reset();
            if (receivers.remove(to, receiver)) {
                machine.accept(new RoomInput.Near(to, false));
            }
        }
    }

    /** Queues updates for a neighbour. It may be called from any thread and never blocks. */
    void send(PeerId to, Bytes updates) {
        Inbox<Bytes> receiver = receivers.get(to);
        if (receiver != null) {
            receiver.put(updates);
        }
    }

    private void write(Stream stream, Bytes updates) {
        try {
            keys.writeFrame(stream, updates.backingArray(), random);
        } catch (PeerException gone) {
            // The thread that reads the acknowledgements handles this failure.
        }
    }

    // ---- receiving

    /**
     * Opens a stream to each neighbour that has ephemeral updates, and ends the other streams. It runs every second on the host's event
     * loop.
     */
    void connect(Set<PeerId> sources, Supplier<List<PeerId>> neighbours, long nowNs) {
        askedNs.keySet().retainAll(sources);
        inbound.forEach((from, stream) -> {
            if (!sources.contains(from)) {
                stream.reset();
            }
        });
        for (PeerId neighbour : sources.isEmpty() ? List.<PeerId>of() : neighbours.get()) {
            long asked = askedNs.getOrDefault(neighbour, nowNs - RETRY_NS);
            if (sources.contains(neighbour) && nowNs - asked >= RETRY_NS && !senders.contains(neighbour)) {
                askedNs.put(neighbour, nowNs);
                if (slots.acquire(neighbour)) {
                    senders.add(neighbour);
                    host.spawn("ephemeral updates of " + neighbour, () -> receiveFrom(neighbour));
                } else {
                    ProblemReporter.reached(host, Slots.LIMIT);
                }
            }
        }
    }

    private void receiveFrom(PeerId from) {
        try (Stream stream = peer.open(from, PROTOCOL)) {
            inbound.put(from, stream);
            stream.write(keys.id().toArray());
            while (!closed) {
                for (int i = 0; i < RoomMachine.TAKEN_AT_ONCE; i++) {
                    machine.accept(new RoomInput.EphemeralReceived(
                            from, Bytes.wrap(keys.readFrame(stream, MESSAGE_BYTES_MAX))));
                }
                stream.write(ACK);
            }
        } catch (PeerException | MalformedUpdate gone) {
            // The neighbour has closed the room, lacks this protocol, or has left. The topic also carries its updates.
        } finally {
            inbound.remove(from);
            slots.release(from);
            senders.remove(from);
            machine.accept(new RoomInput.EphemeralReceived(from, Bytes.EMPTY));
        }
    }

    void close() {
        closed = true;
        open.forEach(Stream::reset);
        inbound.values().forEach(Stream::reset);
        receivers.values().forEach(Inbox::close);
    }
}
