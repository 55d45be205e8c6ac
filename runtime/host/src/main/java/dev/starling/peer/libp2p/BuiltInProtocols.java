package dev.starling.peer.libp2p;

import dev.starling.peer.host.WorldDriver;
import dev.starling.peer.libp2p.cache.PeerRecordCache;
import dev.starling.peer.libp2p.identify.LocalIdentifyInfo;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostProtocol;
import java.util.List;

/** Creates the protocols that every host runs: identify and ping. */
final class BuiltInProtocols {
    private BuiltInProtocols() {}

    static List<HostProtocol> of(LocalIdentifyInfo self, PeerRecordCache records, LinkLoop home, WorldDriver driver) {
        return List.of(new IdentifyService(self, records), new PingService(home, driver::waitPoint));
    }
}
