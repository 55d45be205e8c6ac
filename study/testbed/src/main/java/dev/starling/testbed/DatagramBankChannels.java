package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.overlay.snapshot.SnapshotCodec;
import dev.starling.overlay.snapshot.SnapshotMessage;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.StreamMessage;
import dev.starling.peer.Subscription;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A bank's channels over SRP STREAM packets, which can be lost or reordered. Each message is retransmitted until it is
 * acknowledged, so the channels are reliable but unordered. A neighbour that acknowledges nothing for several seconds
 * counts as lost.
 *
 * <p>A payload contains the number of acknowledgements, their sequence numbers, and optionally one message with its
 * sequence number. Acknowledgements are delayed briefly so that they can be piggybacked, because each payload is signed
 * and encrypted.
 */
final class DatagramBankChannels implements BankChannels {
    static final String EVENT = "snapshot";

    static final Bytes EVENT_HASH = Bytes.wrap(Hashes.sha256(Bytes.utf8(EVENT).backingArray()));
    private static final Duration STEP = Duration.ofMillis(250);
    /** The steps before the first retransmission. The interval doubles for each further one. */
    private static final int STEPS_FIRST = 4;

    private static final int TRIES_MAX = 4;
    private static final int RECENT_MAX = 1024;
    private static final int ACKNOWLEDGED_MAX = 64;
    /**
     * The high bits of a sequence number hold the channel's epoch, which identifies late messages from an earlier
     * opening.
     */
    private static final int EPOCH_SHIFT = 32;

    private static final class UnacknowledgedMessage {
        final long number;
        final SnapshotMessage message;
        int tries = 1;
        int steps;

        UnacknowledgedMessage(long number, SnapshotMessage message) {
            this.number = number;
            this.message = message;
        }

        /** Advances the timer by one step and returns whether a retransmission is due. */
        boolean due() {
            if (++steps < STEPS_FIRST << (tries - 1)) {
                return false;
            }
            steps = 0;
            tries++;
            return true;
        }
    }

    /** A neighbour, with its unacknowledged messages and the pending acknowledgements to it. */
    private static final class Neighbour {
        final Bytes peerId;
        final Bytes name;
        final TreeMap<Long, UnacknowledgedMessage> waiting = new TreeMap<>();
        final TreeSet<Long> recent = new TreeSet<>();
        final ArrayDeque<Long> received = new ArrayDeque<>();
        long sent;

        final long epoch;

        Neighbour(Bytes peerId, Bytes name, long epoch) {
            this.peerId = peerId;
            this.name = name;
            this.epoch = epoch;
            sent = epoch << EPOCH_SHIFT;
        }

        /** Returns whether a sequence number belongs to the current epoch. */
        boolean isCurrentEpoch(long number) {
            return number >> EPOCH_SHIFT == epoch;
        }

        /**
         * Returns false for a recent duplicate, which is only acknowledged again. The snapshot machine removes older
         * duplicates.
         */
        boolean isNew(long number) {
            if (recent.size() >= RECENT_MAX) {
                recent.pollFirst();
            }
            return recent.add(number);
        }

        boolean gone() {
            return waiting.values().stream().anyMatch(each -> each.tries > TRIES_MAX);
        }
    }

    /** A callback for each payload, just before it is sent. */
    interface PayloadObserver {
        void sends(Bytes to, String kind, int bytes);
    }

    private final BankPeer bank;
    private final PayloadObserver observer;
    private final PeerGroup cluster;
    private final Subscription subscription;
    private final Map<Bytes, Neighbour> byName = new LinkedHashMap<>();
    private final Map<Bytes, Neighbour> byPeerId = new LinkedHashMap<>();
    private boolean repeating;
    private boolean closed;

    private DatagramBankChannels(BankPeer bank, PeerGroup cluster, PayloadObserver observer) {
        this.bank = bank;
        this.observer = observer;
        this.cluster = cluster;
        subscription = cluster.onUnicast(this::take);
    }

    static DatagramBankChannels of(BankPeer bank, PeerGroup cluster, PayloadObserver observer) {
        DatagramBankChannels datagrams = new DatagramBankChannels(bank, cluster, observer);
        bank.setChannels(datagrams);
        return datagrams;
    }

    /**
     * Opens the channels to a neighbour, which must do the same.
     *
     * @param epoch a number that is equal at both ends and higher than at any earlier opening
     */
    void open(Bytes peerId, Bytes name, long epoch) {
        synchronized (bank) {
            Neighbour neighbour = new Neighbour(peerId, name, epoch);
            if (!closed && byName.putIfAbsent(name, neighbour) == null) {
                startRetransmissions();
                byPeerId.put(peerId, neighbour);
                bank.opened(name);
            }
        }
    }

    boolean isOpen(Bytes name) {
        synchronized (bank) {
            return byName.containsKey(name);
        }
    }

    /** Closes the channels to a neighbour. Messages in flight are lost. */
    void end(Bytes name) {
        synchronized (bank) {
            Neighbour neighbour = byName.remove(name);
            if (neighbour != null) {
                byPeerId.remove(neighbour.peerId);
                bank.closed(name);
            }
        }
    }

    @Override
    public void send(Bytes to, SnapshotMessage message) {
        Neighbour neighbour = byName.get(to);
        if (neighbour != null) {
            UnacknowledgedMessage waiting = new UnacknowledgedMessage(++neighbour.sent, message);
            neighbour.waiting.put(waiting.number, waiting);
            stream(neighbour, waiting);
        }
    }

    /** Sends the pending acknowledgements, and a message if one is given. */
    private void stream(Neighbour neighbour, @Nullable UnacknowledgedMessage waiting) {
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        int count = Math.min(ACKNOWLEDGED_MAX, neighbour.received.size());
        payload.writeBytes(Varint.encode(count));
        for (int i = 0; i < count; i++) {
            payload.writeBytes(Varint.encode(neighbour.received.remove()));
        }
        if (waiting != null) {
            payload.writeBytes(Varint.encode(waiting.number));
            payload.writeBytes(SnapshotCodec.encode(waiting.message));
        }
        observer.sends(
                neighbour.peerId,
                waiting == null ? BankTraffic.ACK : BankTraffic.kind(waiting.message),
                payload.size());
        try {
            cluster.sendUnicast(neighbour.peerId, EVENT, payload.toByteArray());
        } catch (PeerException busyOrClosed) {
            // This is treated like packet loss: the message is retransmitted.
        }
    }

    private void take(StreamMessage message) {
        synchronized (bank) {
            Neighbour neighbour = byPeerId.get(message.from());
            if (neighbour == null || !message.eventHash().equals(EVENT_HASH)) {
                // Do not acknowledge it: the channel may be open by the time it is retransmitted.
                return;
            }
            try {
                read(neighbour, message.payload());
            } catch (IllegalArgumentException garbage) {
                // The sender is not a bank, so ignore the payload.
            }
        }
    }

    private void read(Neighbour neighbour, Bytes payload) {
        byte[] data = payload.backingArray();
        long count = Varint.decode(data, 0, data.length);
        int at = Varint.length(count);
        for (long i = 0; i < count; i++) {
            long number = Varint.decode(data, at, data.length);
            at += Varint.length(number);
            neighbour.waiting.remove(number);
        }
        if (at < data.length) {
            long number = Varint.decode(data, at, data.length);
            SnapshotMessage message = SnapshotCodec.decode(
                    payload.slice(at + Varint.length(number), data.length).backingArray());
            neighbour.received.add(number);
            if (neighbour.isCurrentEpoch(number) && neighbour.isNew(number)) {
                bank.received(neighbour.name, message);
            }
        }
    }

    /** Starts the retransmission timer on first use, so that peers without channels do not wake four times a second. */
    private void startRetransmissions() {
        if (!repeating) {
            repeating = true;
            bank.world().spawn(bank.name().text() + " repeats", this::retransmitLoop);
        }
    }

    private void retransmitLoop() {
        while (!retransmitStep()) {
            bank.clock().sleep(STEP);
        }
    }

    /** Performs one retransmission step and returns whether the channels are closed. */
    private boolean retransmitStep() {
        synchronized (bank) {
            for (Neighbour neighbour : List.copyOf(byName.values())) {
                List.copyOf(neighbour.waiting.values()).stream()
                        .filter(UnacknowledgedMessage::due)
                        .forEach(each -> stream(neighbour, each));
                while (!neighbour.received.isEmpty()) {
                    stream(neighbour, null);
                }
                if (neighbour.gone()) {
                    end(neighbour.name);
                }
            }
            return closed;
        }
    }

    @Override
    public void close() {
        closed = true;
        byName.clear();
        byPeerId.clear();
        subscription.close();
    }
}
