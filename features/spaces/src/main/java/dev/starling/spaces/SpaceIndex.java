package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.store.Journal;
import dev.starling.internal.spaces.acts.Wire;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** The stored list of a peer's spaces, each with its quota. This class is thread-safe. */
final class SpaceIndex {
    /** The quota of the spaces that this peer has created or joined, which is the largest number that the encoding has. */
    static final long UNLIMITED = (1L << 53) - 1;

    private final Journal journal;
    private final Map<Bytes, Long> quotas = new TreeMap<>();

    SpaceIndex(ProtocolHost host) {
        journal = InternalHost.of(host).protocolStore("spaces").journal();
    }

    /** Reads the list, and passes each space to a receiver. It blocks. */
    void load(Consumer<String> problems, ObjLongConsumer<Bytes> receiver) {
        Map<Bytes, Long> stored = new TreeMap<>();
        journal.read(new Journal.Reader() {
            @Override
            public void onEntry(Bytes entry) {
                ByteReader in = new ByteReader(entry.backingArray());
                stored.put(Wire.id(in), in.varUint());
            }

            @Override
            public void onDamage(boolean repaired) {
                if (!repaired) {
                    problems.accept("the list of spaces was damaged in the store; a space that is missing returns with"
                            + " its stored content when this device joins it again with any of its links");
                }
            }
        });
        if (journal.status().unread()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the list of spaces cannot be read from the disk; check the disk, and start again");
        }
        synchronized (this) {
            quotas.putAll(stored);
        }
        stored.forEach(receiver::accept);
    }

    synchronized void add(Bytes id, long quota) {
        if (quotas.putIfAbsent(id, quota) == null) {
            write();
        }
    }

    /** Changes the quota of a space that has one, and returns whether that differs from the old one. */
    synchronized boolean changeQuota(Bytes id, long quota) {
        long old = quotas.getOrDefault(id, UNLIMITED);

        if (old == UNLIMITED || old == quota) {
            return false;
        }
        quotas.put(id, quota);
        write();
        return true;
    }

    synchronized void remove(Bytes id) {
        if (quotas.remove(id) != null) {
            write();
        }
    }

    private void write() {
        journal.replace(quotas.entrySet().stream()
                .map(space -> Wire.encode(out -> {
                    Wire.write(out, space.getKey());
                    out.varUint(space.getValue());
                }))
                .toList());
    }
}
