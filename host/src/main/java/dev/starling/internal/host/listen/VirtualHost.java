package dev.starling.internal.host.listen;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.TextServer;
import java.util.function.Function;

/** The part of a simulated link driver that stands in for the operating system and for the real world's web server. */
public interface VirtualHost {
    /** Returns the address of the host's network interface. */
    IpAddress ip();

    /**
     * Accepts the connections of {@code openWebSocket} until the peer ends.
     *
     * @param server returns the server for a client's address
     */
    Listening listenForText(Endpoint local, Function<IpAddress, TextServer> server);
}
