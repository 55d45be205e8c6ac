package dev.starling.documents;

import dev.starling.peer.Peer;
import dev.starling.peer.flow.HeapBudgets;
import dev.starling.peer.protocol.ProtocolHost;

/** The resources that all documents of one peer share. */
record SharedResources(
        Peer peer,
        ProtocolHost host,
        HashRandom random,
        Ticker ticker,
        ExchangeQueue exchanges,
        Transfers.Memory partMemory,
        EphemeralStreams.Slots ephemeralSlots) {
    static SharedResources of(Peer peer, ProtocolHost host, HashRandom random) {
        HeapBudgets budgets = HeapBudgets.of(host);
        return new SharedResources(
                peer,
                host,
                random,
                new Ticker(host.eventLoop()),
                new ExchangeQueue(host),
                // A value exists up to three times while it is joined and applied.
                new Transfers.Memory(budgets.limitBytes(HeapBudgets.Use.MESSAGES) / 4, budgets.heapBytes() / 4),
                new EphemeralStreams.Slots());
    }

    /** Returns the memory to which remote updates may raise one document, unless its own default is higher. */
    long documentBytesMax() {
        return HeapBudgets.of(host).heapBytes() / 2;
    }
}
