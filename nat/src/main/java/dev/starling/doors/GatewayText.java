package dev.starling.doors;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The texts of UPnP: the search (SSDP), requests, and calls in SOAP (UPnP Device Architecture 1.1 §1.3, §3.2; WANIPConnection:1 §2.4). */
final class GatewayText {
    /** Where devices hear searches. */
    static final int SEARCH_PORT = 1900;

    /** Where all devices of the network hear them; those of UPnP 1.0 need not hear any other. */
    static final Endpoint EVERYBODY = new Endpoint(IpAddress.parse("239.255.255.250"), SEARCH_PORT);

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

    /** What an address of the router names. */
    record Place(int port, String path) {}

    /** What calls are made to. */
    record Control(Place place, String service) {}

    private GatewayText() {}

    /** Sent to the router alone (§1.3.2), which then answers at once; devices of later versions answer as well. */
    static byte[] search(IpAddress router, String target) {
        return bytes("M-SEARCH * HTTP/1.1\r\nHOST: " + new Endpoint(router, SEARCH_PORT)
                + "\r\nMAN: \"ssdp:discover\"\r\nST: " + target + "\r\n\r\n");
    }

    /** Sent to {@link #EVERYBODY}, who answers within a second. */
    static byte[] searchEverybody(String target) {
        return bytes("M-SEARCH * HTTP/1.1\r\nHOST: " + EVERYBODY + "\r\nMAN: \"ssdp:discover\"\r\nMX: 1\r\nST: "
                + target + "\r\n\r\n");
    }

    static byte[] get(IpAddress router, Place place) {
        return bytes("GET " + place.path() + " HTTP/1.1\r\nHOST: " + new Endpoint(router, place.port())
                + "\r\nCONNECTION: close\r\n\r\n");
    }

    /** @param arguments in the order that the service's description has, which some routers insist on */
    static byte[] call(IpAddress router, Control control, String action, Map<String, String> arguments) {
        StringBuilder body = new StringBuilder("<?xml version=\"1.0\"?>\r\n")
                .append("<s:Envelope xmlns:s=\"http://schemas.xmlsoap.org/soap/envelope/\"")
                .append(" s:encodingStyle=\"http://schemas.xmlsoap.org/soap/encoding/\"><s:Body>")
                .append("<u:" + action + " xmlns:u=\"" + control.service() + "\">");
        arguments.forEach((name, value) -> body.append("<" + name + ">" + value + "</" + name + ">"));
        body.append("</u:" + action + "></s:Body></s:Envelope>\r\n");
        Place place = control.place();
        return bytes("POST " + place.path() + " HTTP/1.1\r\nHOST: " + new Endpoint(router, place.port())
                + "\r\nCONTENT-TYPE: text/xml; charset=\"utf-8\"\r\nSOAPACTION: \"" + control.service() + "#" + action
                + "\"\r\nCONTENT-LENGTH: " + body.length() + "\r\nCONNECTION: close\r\n\r\n" + body);
    }

    /** All that is written here is ASCII: what comes from the router is checked by {@link #place} and {@link #controls}. */
    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Empty unless it is an address of the router itself: nobody else is asked, whatever it says. */
    static Optional<Place> place(String location, IpAddress router) {
        try {
            URI uri = new URI(location);
            boolean ours = "http".equalsIgnoreCase(uri.getScheme())
                    && router.toString().equals(uri.getHost())
                    && uri.getPort() != 0
                    && uri.getPort() < 65_536;
            String path = uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
            return ours && printable(path)
                    ? Optional.of(new Place(uri.getPort() < 0 ? 80 : uri.getPort(), path.isEmpty() ? "/" : path))
                    : Optional.empty();
        } catch (URISyntaxException none) {
            return Optional.empty();
        }
    }

    private static boolean printable(String text) {
        return text.chars().allMatch(c -> c > ' ' && c < 127);
    }

    /**
     * The services that map ports, in a description.
     *
     * @param from where the description was, which addresses in it are relative to
     */
    static List<Control> controls(byte[] description, Place from, IpAddress router) {
        List<Map<String, String>> elements = XmlFields.of(description).orElseGet(List::of);
        // UPnP 1.0 may take calls at another port than that of the description.
        Place root = elements.stream()
                .flatMap(element -> place(element.getOrDefault("URLBase", ""), router).stream())
                .findFirst()
                .orElse(from);
        String base = "http://" + new Endpoint(router, root.port()) + root.path();
        List<Control> found = new ArrayList<>();
        for (Map<String, String> element : elements) {
            String service = element.getOrDefault("serviceType", "");
            String url = element.get("controlURL");
            if (url != null && service.matches("urn:schemas-upnp-org:service:WAN(IP|PPP)Connection:[12]")) {
                resolved(base, url)
                        .flatMap(all -> place(all, router))
                        .ifPresent(place -> found.add(new Control(place, service)));
            }
        }
        return found.stream().limit(SERVICES_MAX).toList();
    }

    private static Optional<String> resolved(String base, String url) {
        try {
            return Optional.of(new URI(base).resolve(new URI(url)).toString());
        } catch (URISyntaxException none) {
            return Optional.empty();
        }
    }
}
