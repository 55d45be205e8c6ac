package dev.starling.doors;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.OptionalInt;

/** The port mappings of a router. */
public interface PortTable {
    /** The router's outer address, or what it says that it is. */
    IpAddress external();

    /**
     * Lets in what comes for an outer port.
     *
     * @param outerPort the one that is wished for; 0 for any
     * @return the one that it is; empty where the router refuses
     */
    OptionalInt open(Door.Kind kind, Endpoint inner, int outerPort, long untilNs);

    /** No longer. */
    void shut(Door.Kind kind, Endpoint inner);
}
