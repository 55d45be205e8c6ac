package dev.starling.internal.host.libp2p.identify;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.peerstore.DefaultPeerBook;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.Connection.Identified;
import java.util.Optional;

/** Adds a remote peer's identify information to the peer store. */
public final class IdentifyRecorder {
    private IdentifyRecorder() {}

    public static void record(
            PeerId peer,
            Optional<IpAddress> source,
            Identified identified,
            DefaultPeerBook book,
            PeerRecordCache records,
            long nowNs) {
        IdentifyMessage message = identified.message();
        book.identified(peer, message.protocols(), message.agentVersion(), nowNs);
        book.learned(peer, message.listenAddresses(), source, nowNs);
        if (identified.recordVerified()) {
            message.record().ifPresent(record -> book.certified(record, records.open(record), source, nowNs));
        }
    }
}
