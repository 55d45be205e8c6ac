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
        return new SharedResources(
                peer,
                host,
                random,
                new Ticker(host.eventLoop()),
                new ExchangeQueue(host),
                new Transfers.Memory(HeapBudgets.of(host).limitBytes(HeapBudgets.Use.MESSAGES) / 4),
                new EphemeralStreams.Slots());
    }

    /** Returns the memory to which remote updates may raise one document, unless its own default is higher. */
    long documentBytesMax() {
        return HeapBudgets.of(host).heapBytes() / 2;
    }
}
