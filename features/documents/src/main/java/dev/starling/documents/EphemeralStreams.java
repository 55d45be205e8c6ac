package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.rooms.RoomInput;
import dev.starling.rooms.RoomMachine;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Carries ephemeral updates, such as cursor movements, directly between neighbours, on one stream per direction. In the
 * topic, each update would be signed, verified by every peer, and forwarded to peers that already have it. The receiver
 * opens the stream and acknowledges every third message with one byte.
 */
final class EphemeralStreams {
    static final String PROTOCOL = "/starling/glimpses/1.0.0";

    private static final int MESSAGE_BYTES_MAX = 1 << 20;
    /** The delay before reopening a stream to a neighbour that did not respond or closed it. */
    private static final long RETRY_NS = 5_000_000_000L;

    private static final byte[] ACK = {1};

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

    private final Set<Stream> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    EphemeralStreams(
            Peer peer, ProtocolHost host, DocumentKeys keys, RandomGenerator random, Consumer<RoomInput> machine) {
        this.peer = peer;
        this.host = host;
        this.keys = keys;
        this.random = random;
        this.machine = machine;
    }

    // ---- sending

    /** Sends updates on an incoming stream until the receiver leaves. */
    void answer(Stream stream) {
        PeerId to = stream.connection().remote();
        Inbox<Bytes> receiver =
                host.inbox("glimpses for " + to, updates -> write(stream, updates), Bytes::length, ended -> {});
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
        byte[] sealed = keys.encrypt(updates.backingArray(), random);
        try {
            stream.write(ByteBuffer.allocate(Integer.BYTES + sealed.length)
                    .putInt(sealed.length)
                    .put(sealed)
                    .array());
        } catch (PeerException gone) {
            // The thread that reads the acknowledgements handles this failure.
        }
    }

    // ---- receiving

    /** Opens a stream to each neighbour that has none. It runs every second on the host's event loop. */
    void connectToNeighbours(List<PeerId> neighbours, long nowNs) {
        askedNs.keySet().retainAll(neighbours);
        for (PeerId neighbour : neighbours) {
            long asked = askedNs.getOrDefault(neighbour, nowNs - RETRY_NS);
            if (nowNs - asked >= RETRY_NS && senders.add(neighbour)) {
                askedNs.put(neighbour, nowNs);
                host.spawn("glimpses of " + neighbour, () -> receiveFrom(neighbour));
            }
        }
    }

    private void receiveFrom(PeerId from) {
        try (Stream stream = peer.open(from, PROTOCOL)) {
            open.add(stream);
            try {
                stream.write(keys.id().toArray());
                while (!closed) {
                    for (int i = 0; i < RoomMachine.TAKEN_AT_ONCE; i++) {
                        machine.accept(new RoomInput.Glimpsed(from, read(stream)));
                    }
                    stream.write(ACK);
                }
            } finally {
                open.remove(stream);
            }
        } catch (PeerException | MalformedUpdate gone) {
            // The neighbour has closed the room, lacks this protocol, or has left. The topic also carries its updates.
        } finally {
            senders.remove(from);
            machine.accept(new RoomInput.Glimpsed(from, Bytes.EMPTY));
        }
    }

    private Bytes read(Stream stream) {
        int length = ByteBuffer.wrap(stream.readExactly(Integer.BYTES)).getInt();
        if (length < 0 || length > MESSAGE_BYTES_MAX) {
            throw new MalformedUpdate("an ephemeral update of " + length + " bytes is too long");
        }
        return Bytes.wrap(keys.decrypt(stream.readExactly(length))
                .orElseThrow(() -> new MalformedUpdate("the message is encrypted with another secret")));
    }

    void close() {
        closed = true;
        open.forEach(Stream::reset);
        receivers.values().forEach(Inbox::close);
    }
}
