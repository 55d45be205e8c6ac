package dev.starling.internal.nat.portmapping;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds and parses UPnP messages: SSDP searches, description requests and SOAP actions (UPnP Device Architecture 1.1
 * §1.3, §3.2; WANIPConnection:1 §2.4).
 */
final class UpnpMessages {
    /** The SSDP port. */
    static final int SEARCH_PORT = 1900;

    /** The SSDP multicast group. UPnP 1.0 devices need not respond to unicast searches. */
    static final Endpoint MULTICAST_GROUP = new Endpoint(IpAddress.parse("239.255.255.250"), SEARCH_PORT);

    private static final int SERVICES_MAX = 4;
    private static final String DEVICE = "urn:schemas-upnp-org:device:InternetGatewayDevice:1";

    /** The search targets. Some routers answer only for their own version, for the service, or as a root device. */
    static final List<String> TARGETS = List.of(
            DEVICE,
            "urn:schemas-upnp-org:device:InternetGatewayDevice:2",
            "urn:schemas-upnp-org:service:WANIPConnection:1",
            "urn:schemas-upnp-org:service:WANIPConnection:2",
            "urn:schemas-upnp-org:service:WANPPPConnection:1",
            "upnp:rootdevice");

    /** The port and path of a URL on the router. */
    record RouterUrl(int port, String path) {}

    /** The control URL and type of a service, which SOAP actions are sent to. */
    record ControlService(RouterUrl routerUrl, String service) {}

    private UpnpMessages() {}

    /**
     * Returns a unicast search (§1.3.2), to which the router responds immediately. Devices of later versions respond
     * too.
     */
    static byte[] search(IpAddress router, String target) {
        return bytes("M-SEARCH * HTTP/1.1\r\nHOST: " + new Endpoint(router, SEARCH_PORT)
                + "\r\nMAN: \"ssdp:discover\"\r\nST: " + target + "\r\n\r\n");
    }

    /** Returns a search for {@link #MULTICAST_GROUP}, to which devices respond within one second. */
    static byte[] multicastSearch(String target) {
        return bytes("M-SEARCH * HTTP/1.1\r\nHOST: " + MULTICAST_GROUP + "\r\nMAN: \"ssdp:discover\"\r\nMX: 1\r\nST: "
                + target + "\r\n\r\n");
    }

    static byte[] get(IpAddress router, RouterUrl routerUrl) {
        return bytes("GET " + routerUrl.path() + " HTTP/1.1\r\nHOST: " + new Endpoint(router, routerUrl.port())
                + "\r\nCONNECTION: close\r\n\r\n");
    }

    /**
     * Returns a SOAP request.
     *
     * @param arguments the arguments in the order of the service description, which some routers require
     */
    static byte[] soapRequest(IpAddress router, ControlService control, String action, Map<String, String> arguments) {
        StringBuilder body = new StringBuilder("<?xml version=\"1.0\"?>\r\n")
                .append("<s:Envelope xmlns:s=\"http://schemas.xmlsoap.org/soap/envelope/\"")
                .append(" s:encodingStyle=\"http://schemas.xmlsoap.org/soap/encoding/\"><s:Body>")
                .append("<u:" + action + " xmlns:u=\"" + control.service() + "\">");
        arguments.forEach((name, value) -> body.append("<" + name + ">" + value + "</" + name + ">"));
        body.append("</u:" + action + "></s:Body></s:Envelope>\r\n");
        RouterUrl routerUrl = control.routerUrl();
        return bytes("POST " + routerUrl.path() + " HTTP/1.1\r\nHOST: " + new Endpoint(router, routerUrl.port())
                + "\r\nCONTENT-TYPE: text/xml; charset=\"utf-8\"\r\nSOAPACTION: \"" + control.service() + "#" + action
                + "\"\r\nCONTENT-LENGTH: " + body.length() + "\r\nCONNECTION: close\r\n\r\n" + body);
    }

    /**
     * Encodes ASCII text. The parts that come from the router have been checked by {@link #parseUrl} and
     * {@link #controls}.
     */
    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Parses a URL, or returns empty unless it has a private IP address. That may differ from the gateway's, which can float between
     * routers. The address is discarded, so no other host than the gateway is contacted, whatever the router sends.
     */
    static Optional<RouterUrl> parseUrl(String location) {
        try {
            URI uri = new URI(location);
            boolean onRouter = "http".equalsIgnoreCase(uri.getScheme())
                    && IpAddress.parse(String.valueOf(uri.getHost())).isPrivate()
                    && uri.getPort() != 0
                    && uri.getPort() < 65_536;
            String path = uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
            return onRouter && printable(path)
                    ? Optional.of(new RouterUrl(uri.getPort() < 0 ? 80 : uri.getPort(), path.isEmpty() ? "/" : path))
                    : Optional.empty();
        } catch (URISyntaxException | IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    private static boolean printable(String text) {
        return text.chars().allMatch(c -> c > ' ' && c < 127);
    }

    /**
     * Returns the port mapping services in a device description.
     *
     * @param from the location of the description, against which relative URLs are resolved
     */
    static List<ControlService> controls(byte[] description, RouterUrl from, IpAddress router) {
        List<Map<String, String>> elements = XmlFields.of(description).orElseGet(List::of);
        // With URLBase, a UPnP 1.0 device may accept actions on a different port from that of its description.
        RouterUrl root = elements.stream()
                .flatMap(element -> parseUrl(element.getOrDefault("URLBase", "")).stream())
                .findFirst()
                .orElse(from);
        String base = "http://" + new Endpoint(router, root.port()) + root.path();
        List<ControlService> found = new ArrayList<>();
        for (Map<String, String> element : elements) {
            String service = element.getOrDefault("serviceType", "");
            String url = element.get("controlURL");
            if (url != null && service.matches("urn:(schemas-upnp|dslforum)-org:service:WAN(IP|PPP)Connection:[12]")) {
                resolved(base, url)
                        .flatMap(UpnpMessages::parseUrl)
                        .ifPresent(routerUrl -> found.add(new ControlService(routerUrl, service)));
            }
        }
        return found.stream().limit(SERVICES_MAX).toList();
    }

    private static Optional<String> resolved(String base, String url) {
        try {
            return Optional.of(new URI(base).resolve(new URI(url)).toString());
        } catch (URISyntaxException invalid) {
            return Optional.empty();
        }
    }
}
