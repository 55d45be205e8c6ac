package dev.starling.internal.nat.portmapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The machine beside a router that speaks UPnP only: search, description, calls. */
final class MappingByUpnpTest {
    private static final PortMapping WEB = new PortMapping(PortMapping.Kind.TCP, 4001);
    private static final String LOCATION = "http://192.168.1.1:5000/rootDesc.xml";
    private static final String SERVICE = "urn:schemas-upnp-org:service:WANIPConnection:1";
    private static final String DESCRIPTION = """
            <?xml version="1.0"?>
            <root xmlns="urn:schemas-upnp-org:device-1-0"><device><serviceList>
              <service><serviceType>urn:schemas-upnp-org:service:Layer3Forwarding:1</serviceType>
                <controlURL>/wrong</controlURL></service></serviceList>
              <deviceList><device><serviceList>
              <service><serviceType>%s</serviceType><SCPDURL>/x.xml</SCPDURL><controlURL>/ctl</controlURL></service>
            </serviceList></device></deviceList></device></root>""".formatted(SERVICE);

    /** A table of port mappings behind the calls; what a test changes is a field. */
    private static final class Router implements Home.Router {
        String location = LOCATION;
        String description = DESCRIPTION;
        String service = SERVICE;
        boolean chunked;
        boolean onlyMulticast;
        int port = 5000;
        final List<Integer> taken = new ArrayList<>();
        boolean onlyPermanent;
        int takenError = 718;
        int leaseError = 725;
        String target = "";
        final List<String> otherDevices = new ArrayList<>();
        final List<String> calls = new ArrayList<>();

        @Override
        public List<byte[]> datagram(int port, byte[] data, long nowNs) {
            boolean toAll = new String(data, StandardCharsets.US_ASCII).contains("HOST: 239.255.255.250:1900");
            return port == 1900
                            && (toAll || !onlyMulticast)
                            && new String(data, StandardCharsets.US_ASCII).contains(target)
                    ? Stream.concat(otherDevices.stream(), Stream.of(location))
                            .map(at -> bytes("HTTP/1.1 200 OK\r\nST: x\r\nLocation: " + at + "\r\nEXT:\r\n\r\n"))
                            .toList()
                    : List.of();
        }

        @Override
        public byte[] call(int port, byte[] request) {
            if (port != this.port) {
                return bytes("nobody listens there");
            }
            String text = new String(request, StandardCharsets.US_ASCII);
            if (text.startsWith("GET /rootDesc.xml HTTP/1.1\r\nHOST: 192.168.1.1:" + port + "\r\n")) {
                return answer("200 OK", description);
            }
            if (text.startsWith("GET /wps.xml ")) {
                return answer("200 OK", "<root><device><UDN>x</UDN></device></root>");
            }
            if (text.startsWith("POST /idle ")) {
                return soap("200 OK", "<NewExternalIPAddress>0.0.0.0</NewExternalIPAddress>");
            }
            if (text.startsWith("POST /television ")) {
                return soap("200 OK", "<NewExternalIPAddress>10.9.8.7</NewExternalIPAddress>");
            }
            assertThat(text).startsWith("POST /ctl HTTP/1.1\r\n");
            String action = text.replaceAll("(?s).*SOAPACTION: \"" + service + "#(\\w+)\".*", "$1");
            calls.add(action + " " + field(text, "NewExternalPort") + " " + field(text, "NewLeaseDuration"));
            return switch (action) {
                case "GetExternalIPAddress" ->
                    soap("200 OK", "<NewExternalIPAddress>198.51.100.1</NewExternalIPAddress>");
                case "AddPortMapping" -> {
                    int error = taken.contains(Integer.parseInt(field(text, "NewExternalPort")))
                            ? takenError
                            : onlyPermanent && !field(text, "NewLeaseDuration").equals("0") ? leaseError : 0;
                    yield error == 0
                            ? soap("200 OK", "")
                            : soap("500 Internal Server Error", "<errorCode>" + error + "</errorCode>");
                }
                default -> soap("200 OK", "");
            };
        }

        private static String field(String text, String name) {
            return text.contains("<" + name + ">")
                    ? text.replaceAll("(?s).*<" + name + ">(.*)</" + name + ">.*", "$1")
                    : "-";
        }

        private byte[] soap(String status, String body) {
            return answer(
                    status,
                    "<?xml version=\"1.0\"?><s:Envelope xmlns:s=\"http://schemas.xmlsoap.org/soap/envelope/\"><s:Body><u:r"
                            + " xmlns:u=\"" + SERVICE + "\">" + body + "</u:r></s:Body></s:Envelope>");
        }

        private byte[] answer(String status, String body) {
            return bytes("HTTP/1.1 " + status + "\r\n"
                    + (chunked
                            ? "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(body.length()) + ";x=1\r\n"
                                    + body + "\r\n0\r\n\r\n"
                            : "Content-Length: " + body.length() + "\r\n\r\n" + body));
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private final Router router = new Router();
    private final Home home = new Home(router);

    private void open() {
        home.tell(new PortMappingCommand.Open(WEB));
        home.run(Duration.ofSeconds(10));
    }

    private static PortMappingEvent opened(int port) {
        return new PortMappingEvent.Opened(WEB, new Endpoint(IpAddress.parse("198.51.100.1"), port), "upnp", 1200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_port_is_mapped_renewed_and_deleted(boolean chunked) {
        router.chunked = chunked;
        open();
        assertThat(home.events).containsExactly(opened(4001));
        assertThat(router.calls).containsExactly("GetExternalIPAddress - -", "AddPortMapping 4001 1200");
        home.run(Duration.ofMinutes(10));
        assertThat(home.told(PortMappingEvent.Opened.class)).hasSize(2);
        home.tell(new PortMappingCommand.Leave());
        home.run(Duration.ofSeconds(1));
        assertThat(router.calls).last().isEqualTo("DeletePortMapping 4001 -");
        assertThat(home.events).last().isEqualTo(new PortMappingEvent.Left());
    }

    @Test
    void a_port_that_somebody_else_has_is_left_to_him() {
        router.taken.addAll(List.of(4001, 4002));
        open();
        assertThat(home.events).containsExactly(opened(4003));
    }

    @Test
    void a_router_that_has_restarted_elsewhere_is_found_again_within_minutes() {
        open();
        router.port = 5001;
        router.location = LOCATION.replace("5000", "5001");
        home.run(Duration.ofMinutes(3));
        assertThat(home.events).containsExactly(opened(4001), opened(4001));
    }

    @Test
    void a_router_that_knows_no_leases_gets_a_mapping_without_one() {
        router.onlyPermanent = true;
        open();
        assertThat(home.events).containsExactly(opened(4001));
        assertThat(router.calls).last().isEqualTo("AddPortMapping 4001 0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://198.51.100.7/rootDesc.xml",
                "http://router.example:5000/rootDesc.xml",
                "https://192.168.1.1/rootDesc.xml",
                "http://192.168.1.1@198.51.100.7/x",
                "file:///etc/passwd",
                "",
            })
    void a_description_that_lies_anywhere_but_at_the_router_is_not_fetched(String location) {
        router.location = location;
        open();
        assertThat(home.told(PortMappingEvent.Failed.class))
                .singleElement()
                .extracting(PortMappingEvent.Failed::reason)
                .asString()
                .endsWith("upnp: the device description is not on the router: " + location);
    }

    @Test
    void nor_is_anybody_else_called_who_is_named_in_it() {
        router.description = DESCRIPTION.replace("/ctl", "http://198.51.100.7/ctl");
        open();
        assertThat(home.told(PortMappingEvent.Opened.class)).isEmpty();
        assertThat(router.calls).isEmpty();
    }

    @Test
    void a_description_with_a_document_type_is_refused() {
        router.description = DESCRIPTION
                .replace("<root ", "<!DOCTYPE root [<!ENTITY c \"/ctl\">]><root ")
                .replace("<controlURL>/ctl", "<controlURL>&c;");
        open();
        router.description = DESCRIPTION.replace("<root ", "<!DOCTYPE root><root ");
        home.run(Duration.ofMinutes(6));
        assertThat(home.told(PortMappingEvent.Failed.class))
                .hasSize(2)
                .allSatisfy(failed -> assertThat(failed.reason())
                        .endsWith("upnp: the device description lists no port mapping service"));
    }

    @Test
    void answers_that_are_cut_off_too_long_or_no_http_are_none() {
        byte[] whole = router.answer("200 OK", DESCRIPTION);
        assertThat(HttpAnswer.isWhole(whole)).isTrue();
        for (int length = 0; length < whole.length; length++) {
            assertThat(HttpAnswer.of(java.util.Arrays.copyOf(whole, length))).isEmpty();
        }
        assertThat(HttpAnswer.of(bytes("HTTP/1.1 200 OK\r\n\r\n" + " ".repeat(HttpAnswer.BYTES_MAX))))
                .isEmpty();
        assertThat(HttpAnswer.of(bytes("SSH-2.0-x\r\n\r\n"))).isEmpty();
        assertThat(HttpAnswer.of(bytes("HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n")))
                .isEmpty();
        assertThat(HttpAnswer.of(bytes("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nffffffff\r\n")))
                .isEmpty();
    }

    @Test
    void deep_or_broken_xml_is_none() {
        assertThat(XmlFields.of(bytes("<a>".repeat(40) + "</a>".repeat(40)))).isEmpty();
        assertThat(XmlFields.of(bytes("<a><b></a>"))).isEmpty();
        assertThat(XmlFields.of(bytes(""))).isEmpty();
        assertThat(XmlFields.of(bytes("<a><b> 1 </b><c>&amp;</c></a>")))
                .hasValueSatisfying(fields -> assertThat(fields).containsExactly(java.util.Map.of("b", "1", "c", "&")));
    }

    @Test
    void a_router_that_hears_only_searches_by_multicast_is_found() {
        router.onlyMulticast = true;
        open();
        assertThat(home.events).containsExactly(opened(4001));
    }

    @Test
    void of_several_lines_the_one_in_use_is_taken() {
        router.description =
                DESCRIPTION.replace("Layer3Forwarding", "WANPPPConnection").replace("/wrong", "/idle");
        open();
        assertThat(home.events).containsExactly(opened(4001));
    }

    @ParameterizedTest
    @CsvSource({"192.168.1.1, 6000", "192.168.1.9, 6000", "198.51.100.7, 5000"})
    void calls_go_to_the_base_that_a_description_names_if_that_is_the_router(String host, int port) {
        String description = DESCRIPTION.replace("</root>", "<URLBase>http://" + host + ":6000</URLBase></root>");
        assertThat(UpnpMessages.controls(bytes(description), new UpnpMessages.RouterUrl(5000, "/"), Home.ROUTER))
                .containsExactly(new UpnpMessages.ControlService(new UpnpMessages.RouterUrl(port, "/ctl"), SERVICE));
    }

    @Test
    void error_402_leads_to_a_permanent_lease_and_error_501_to_another_port() {
        router.onlyPermanent = true;
        router.leaseError = 402;
        router.taken.add(4001);
        router.takenError = 501;
        open();
        assertThat(home.events).containsExactly(opened(4002));
        assertThat(router.calls).endsWith("AddPortMapping 4002 0");
    }

    @Test
    void bytes_around_the_description_are_ignored() {
        router.description = "\r\n" + DESCRIPTION + "\0<garbage";
        open();
        assertThat(home.events).containsExactly(opened(4001));
    }

    @Test
    void the_search_continues_after_other_devices_of_the_router() {
        router.otherDevices.addAll(
                List.of("http://192.168.1.1:5000/wps.xml", "http://192.168.1.1:9/", "http://192.168.1.7/"));
        open();
        assertThat(home.events).contains(opened(4001));
    }

    @ParameterizedTest
    @ValueSource(strings = {"WANIPConnection:1", "WANPPPConnection:1", "InternetGatewayDevice:2", "upnp:rootdevice"})
    void a_router_that_answers_only_one_search_target_is_found(String target) {
        router.target = target;
        open();
        assertThat(home.events).containsExactly(opened(4001));
    }

    @Test
    void a_service_with_a_public_address_is_preferred() {
        router.description =
                DESCRIPTION.replace("Layer3Forwarding", "WANPPPConnection").replace("/wrong", "/television");
        open();
        assertThat(home.events).containsExactly(opened(4001));
    }

    @Test
    void without_a_public_address_the_service_with_a_private_one_is_used() {
        router.description = DESCRIPTION
                .replace("Layer3Forwarding", "WANPPPConnection")
                .replace("/wrong", "/television")
                .replace("/ctl", "/idle");
        open();
        assertThat(home.told(PortMappingEvent.Opened.class))
                .extracting(PortMappingEvent.Opened::outer)
                .containsExactly(new Endpoint(IpAddress.parse("10.9.8.7"), 4001));
    }

    @Test
    void a_description_at_another_private_address_is_fetched_from_the_gateway() {
        router.location = LOCATION.replace("192.168.1.1", "192.168.1.66");
        open();
        assertThat(home.events).containsExactly(opened(4001));
    }

    @Test
    void a_service_of_the_dsl_forum_is_used() {
        router.service = SERVICE.replace("schemas-upnp", "dslforum");
        router.description = DESCRIPTION.replace(SERVICE, router.service);
        open();
        assertThat(home.events).containsExactly(opened(4001));
    }

    @ParameterizedTest
    @ValueSource(strings = {"A&B router", "Röuter", "A &amp; B"})
    void a_name_that_is_not_well_formed_does_not_matter(String name) {
        router.description = DESCRIPTION.replace("<device>", "<device><friendlyName>" + name + "</friendlyName>");
        open();
        assertThat(home.events).containsExactly(opened(4001));
    }
}
