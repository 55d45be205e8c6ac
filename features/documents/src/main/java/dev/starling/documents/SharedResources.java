package dev.starling.documents;

import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.concurrent.atomic.AtomicLong;

/** The resources that all documents of one peer share. */
record SharedResources(
        Peer peer,
        ProtocolHost host,
        HashRandom random,
        Ticker ticker,
        ExchangeQueue exchanges,
        Transfers.Memory partMemory,
        EphemeralStreams.Slots ephemeralSlots,
        AtomicLong documentsBytes)
        implements HostProtocol {
    /** The documents get one part of the heap. A snapshot or a download needs as much again. */
    private static final int HEAP_PARTS = 3;

    /** Returns the resources of a peer, which the documents of topics and of spaces share. The first call's generator is used. */
    static synchronized SharedResources of(Peer peer, ProtocolHost host, HashRandom random) {
        return host.findProtocol(SharedResources.class).orElseGet(() -> {
            SharedResources made = create(peer, host, random);
            host.add(made);
            return made;
        });
    }

    private static SharedResources create(Peer peer, ProtocolHost host, HashRandom random) {
        HeapBudgets budgets = InternalHost.of(host).budgets();
        return new SharedResources(
                peer,
                host,
                random,
                new Ticker(host.eventLoop()),
                new ExchangeQueue(host),
                // A value exists up to three times while it is joined and applied.
                new Transfers.Memory(
                        budgets.limitBytes(HeapBudgets.Use.MESSAGES) / 4,
                        budgets.heapBytes() / 4,
                        budgets.heapBytes() / HEAP_PARTS),
                new EphemeralStreams.Slots(),
                new AtomicLong());
    }

    /** Returns the limit for {@link #documentsBytes}, the memory use of all open documents. */
    long documentsBytesMax() {
        return InternalHost.of(host).budgets().heapBytes() / HEAP_PARTS;
    }

    /** Returns the size of one document's updates that may wait in memory for the disk. */
    long queueBytesMax() {
        return InternalHost.of(host).budgets().heapBytes() / 16;
    }
}
