package dev.starling.peer.libp2p;

import dev.starling.core.IpAddress;
import dev.starling.identify.IdentifyMessage;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.libp2p.cache.PeerRecordCache;
import dev.starling.peerstore.PeerBook;
import java.util.Optional;

/** Adds a remote peer's identify information to the peer store. */
final class IdentifyRecorder {
    private IdentifyRecorder() {}

    static void record(
            HostedConnection connection, Identified identified, PeerBook book, PeerRecordCache records, long nowNs) {
        IdentifyMessage message = identified.message();
        Optional<IpAddress> source = ConnectRequests.addressSource(connection);
        book.identified(connection.remote(), message.protocols(), message.agentVersion(), nowNs);
        book.learned(connection.remote(), message.listenAddresses(), source, nowNs);
        if (identified.recordVerified()) {
            message.record().ifPresent(record -> book.certified(record, records.open(record), source, nowNs));
        }
    }
}
