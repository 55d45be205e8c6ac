package dev.starling.internal.host.serving;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.protocol.HostProtocol;
import java.util.function.Predicate;

/** Ends resumable streams that will never resume, without waiting for their timeout. Implementations are thread-safe. */
public interface StreamRetirement extends HostProtocol {
    /** Makes the ids of the streams that this host opens from now on begin with these bytes, of which there are at most ten. */
    void prefixIds(Bytes prefix);

    /** Ends the streams with matching ids that a peer has opened, and that last used a matching connection. */
    void end(PeerId remote, Predicate<Connection> connections, Predicate<Bytes> ids, String reason);

    /** Ends all streams with a peer. */
    void endAll(PeerId remote, String reason);
}
