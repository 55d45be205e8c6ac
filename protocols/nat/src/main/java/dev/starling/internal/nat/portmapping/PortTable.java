package dev.starling.internal.nat.portmapping;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.OptionalInt;

/** The port mapping table of a router. */
public interface PortTable {
    /** Returns the external address that the router reports. */
    IpAddress external();

    /**
     * Maps an external port to an internal endpoint.
     *
     * @param externalPort the suggested external port; 0 for any
     * @return the assigned external port, or empty if the router refuses
     */
    OptionalInt open(PortMapping.Kind kind, Endpoint internal, int externalPort, long untilNs);

    /** Deletes the mapping to an internal endpoint. */
    void shut(PortMapping.Kind kind, Endpoint internal);
}
