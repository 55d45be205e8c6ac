package dev.starling.fuzz;

import dev.starling.internal.nat.portmapping.PortMappingScript;
import java.util.List;

/** The responses of home routers to port mapping requests. */
final class PortMappingTargets {
    static final List<FuzzTarget> ALL = List.of(
            new FuzzTarget("port-mapping-messages", PortMappingScript::messages),
            new FuzzTarget(
                    "port-mapping-texts",
                    List.of(
                            "HTTP/1.1 200 OK\r\n",
                            "\r\n\r\n",
                            "Content-Length: ",
                            "Transfer-Encoding: chunked",
                            "<!DOCTYPE a [<!ENTITY b \"c\">]>",
                            "<service><serviceType>urn:schemas-upnp-org:service:WANIPConnection:1</serviceType>",
                            "<controlURL>/c</controlURL></service>"),
                    PortMappingScript::texts),
            new FuzzTarget("port-mapping-machine", PortMappingScript::run));

    private PortMappingTargets() {}
}
