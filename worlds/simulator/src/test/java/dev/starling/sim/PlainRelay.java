package dev.starling.sim;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.PeerId;
import dev.starling.internal.nat.holepunch.PathSignallingStream;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.reach.RelayService;
import java.util.LinkedHashMap;
import java.util.Map;

/** A relay as libp2p specifies it, which tells nobody from where it has others. */
final class PlainRelay implements HostProtocol {
    private final RelayService service = new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE));

    @Override
    public Map<String, StreamService> serves() {
        Map<String, StreamService> all = new LinkedHashMap<>(service.serves());
        all.remove(PathSignallingStream.WITNESS);
        return all;
    }

    @Override
    public void begin(ProtocolHost host) {
        service.begin(host);
    }

    @Override
    public void disconnected(PeerId peer) {
        service.disconnected(peer);
    }

    @Override
    public void end() {
        service.end();
    }
}
