package dev.starling.peer.names;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import java.util.List;
import java.util.function.Consumer;

/** The DNS resolver of a host. The host's {@code ProtocolHost} implements it. */
public interface NameService {
    /** Starts a {@link RepeatedLookup}, whose failures the host reports as warnings. May be called from any thread. */
    RepeatedLookup lookUp(Multiaddr name, Consumer<List<Endpoint>> results);
}
