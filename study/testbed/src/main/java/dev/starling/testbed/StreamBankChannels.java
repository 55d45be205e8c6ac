package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.core.util.VarintDecoder;
import dev.starling.overlay.snapshot.SnapshotCodec;
import dev.starling.overlay.snapshot.SnapshotMessage;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A bank's channels over libp2p. There is one long-lived stream per neighbour, whose two directions are the two FIFO
 * channels for transfers and markers. Outgoing messages are queued and written by a thread that runs while the queue is
 * not empty.
 */
final class StreamBankChannels implements BankChannels {
    static final String PROTOCOL = "/starling/snapshot/1.0.0";

    private static final int QUEUE_MAX = 4096;

    /** A callback for each message at the moment when the bank sends or receives it. */
    interface MessageObserver {
        void sends(PeerId to, String kind, byte[] message);

        void receives(PeerId from, byte[] message);
    }

    /** The stream to a neighbour and its write queue. */
    private static final class NeighbourStream {
        final Stream stream;
        final ArrayDeque<byte[]> queue = new ArrayDeque<>();
        boolean writing;

        NeighbourStream(Stream stream) {
            this.stream = stream;
        }
    }

    private final BankPeer bank;
    private final Function<PeerId, Optional<Bytes>> names;
    private final MessageObserver observer;
    private final Map<Bytes, NeighbourStream> byNeighbour = new LinkedHashMap<>();
    /**
     * The neighbours whose streams are accepted. Otherwise, a stream that was in flight when the channels were closed
     * would reopen them.
     */
    private final Set<Bytes> expected = new HashSet<>();

    private StreamBankChannels(BankPeer bank, Function<PeerId, Optional<Bytes>> names, MessageObserver observer) {
        this.bank = bank;
        this.names = names;
        this.observer = observer;
    }

    /**
     * Creates the channels and starts accepting streams.
     *
     * @param names maps a peer ID to its bank's name; streams from peers without a name are rejected
     */
    static StreamBankChannels of(
            BankPeer bank, Peer peer, Function<PeerId, Optional<Bytes>> names, MessageObserver observer) {
        StreamBankChannels streams = new StreamBankChannels(bank, names, observer);
        bank.setChannels(streams);
        peer.handle(PROTOCOL, streams::serve);
        return streams;
    }

    /** Opens the channels to a neighbour. */
    void open(Connection connection) {
        Optional<Bytes> name = names.apply(connection.remote());
        if (name.isEmpty()) {
            return;
        }
        Stream stream = connection.open(PROTOCOL);
        if (up(name.get(), stream)) {
            bank.world().spawn(bank.name().text() + " reads " + name.get().text(), () -> read(name.get(), stream));
        } else {
            stream.reset();
        }
    }

    boolean isOpen(Bytes name) {
        synchronized (bank) {
            return byNeighbour.containsKey(name);
        }
    }

    private void serve(Stream stream) {
        Optional<Bytes> name = names.apply(stream.connection().remote());
        if (name.isEmpty() || !up(name.get(), stream)) {
            stream.reset();
            return;
        }
        read(name.get(), stream);
    }

    private boolean up(Bytes name, Stream stream) {
        synchronized (bank) {
            if (byNeighbour.containsKey(name) || !expected.contains(name)) {
                return false;
            }
            byNeighbour.put(name, new NeighbourStream(stream));
            // The protocol is negotiated only on the first write.
            send(name, new SnapshotMessage.Hello(0));
            bank.opened(name);
            return true;
        }
    }

    private void read(Bytes name, Stream stream) {
        try {
            while (true) {
                take(name, stream.connection().remote(), stream.readExactly(length(stream)));
            }
        } catch (PeerException | IllegalArgumentException gone) {
            down(name);
        }
    }

    /** Observes and delivers a message atomically, so that a snapshot cannot fall between the two. */
    private void take(Bytes name, PeerId from, byte[] message) {
        synchronized (bank) {
            observer.receives(from, message);
            bank.received(name, SnapshotCodec.decode(message));
        }
    }

    private static int length(Stream stream) {
        VarintDecoder prefix = VarintDecoder.minimal();
        do {
            prefix.add(stream.readExactly(1)[0]);
        } while (prefix.isIncomplete());
        if (prefix.value() > SnapshotCodec.MESSAGE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a message is longer than " + SnapshotCodec.MESSAGE_BYTES_MAX + " bytes");
        }
        return (int) prefix.value();
    }

    /** Closes the channels to a neighbour, since an open stream would keep the connection alive. */
    void end(Bytes name) {
        synchronized (bank) {
            expected.remove(name);
            down(name);
        }
    }

    /** Allows channels to this neighbour, opened by either side. */
    void expect(Bytes name) {
        synchronized (bank) {
            expected.add(name);
        }
    }

    private void down(Bytes name) {
        synchronized (bank) {
            NeighbourStream line = byNeighbour.remove(name);
            if (line != null) {
                line.stream.reset();
                bank.closed(name);
            }
        }
    }

    @Override
    public void send(Bytes to, SnapshotMessage message) {
        NeighbourStream line = byNeighbour.get(to);
        if (line == null) {
            return;
        }
        byte[] bytes = SnapshotCodec.encode(message);
        byte[] frame = new byte[Varint.length(bytes.length) + bytes.length];
        System.arraycopy(bytes, 0, frame, Varint.encode(bytes.length, frame, 0), bytes.length);
        if (line.queue.size() >= QUEUE_MAX) {
            // A channel that drops a message is no longer reliable, so close it.
            bank.world().spawn(bank.name().text() + " gives up " + to.text(), () -> down(to));
            return;
        }
        observer.sends(line.stream.connection().remote(), BankTraffic.kind(message), bytes);
        line.queue.add(frame);
        if (!line.writing) {
            line.writing = true;
            bank.world().spawn(bank.name().text() + " writes " + to.text(), () -> drain(to, line));
        }
    }

    private void drain(Bytes to, NeighbourStream line) {
        try {
            for (byte[] frame = next(line); frame != null; frame = next(line)) {
                line.stream.write(frame);
            }
        } catch (PeerException gone) {
            down(to);
        }
    }

    private byte @Nullable [] next(NeighbourStream line) {
        synchronized (bank) {
            byte[] frame = line.queue.poll();
            line.writing = frame != null;
            return frame;
        }
    }

    @Override
    public void close() {
        byNeighbour.values().forEach(line -> line.stream.close());
        byNeighbour.clear();
    }
}
