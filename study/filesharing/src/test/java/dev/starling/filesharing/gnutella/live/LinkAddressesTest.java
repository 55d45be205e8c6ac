package dev.starling.filesharing.gnutella.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkAddressesTest {
    @ParameterizedTest
    @CsvSource({
        "203.0.113.1, 198.51.100.1:80, 198.51.100.1:80",
        "203.0.113.1, 192.168.1.9:7000, ''",
        "203.0.113.1, 127.0.0.1:7000, ''",
        "192.168.1.3, 192.168.1.9:7000, 192.168.1.9:7000",
        "192.168.1.3, 127.0.0.1:7000, 192.168.1.3:7000",
        "192.168.1.3, 169.254.1.9:7000, ''",
        "192.168.1.3, 192.168.1.2:6346, ''"
    })
    void a_suggested_address_is_admitted_translated_or_dropped(String neighbour, String suggested, String expected) {
        Map<String, String> headers = Map.of(LinkAddresses.FILTER_HEADER, LinkAddresses.FILTER_VERSION);
        LinkAddresses addresses = new LinkAddresses(
                IpAddress.parse(neighbour),
                Optional.of(Endpoint.parse(neighbour + ":6346")),
                Endpoint.parse("192.168.1.2:6346"),
                new Servent.Settings(Multiaddr.parse("/ip4/0.0.0.0/tcp/6346"), true, false, false, Duration.ZERO),
                name -> Optional.ofNullable(headers.get(name)));
        assertThat(addresses.admit(List.of(Endpoint.parse(suggested))))
                .isEqualTo(expected.isEmpty() ? List.of() : List.of(Endpoint.parse(expected)));
    }

    @ParameterizedTest
    @CsvSource({"100.64.7.1, 0", "192.168.1.3, 1"})
    void another_customer_of_the_provider_cannot_suggest_private_addresses(String inbound, int admitted) {
        Map<String, String> headers = Map.of(LinkAddresses.FILTER_HEADER, LinkAddresses.FILTER_VERSION);
        LinkAddresses addresses = new LinkAddresses(
                IpAddress.parse(inbound),
                Optional.empty(),
                Endpoint.parse("192.168.1.2:6346"),
                new Servent.Settings(Multiaddr.parse("/ip4/0.0.0.0/tcp/6346"), true, false, false, Duration.ZERO),
                name -> Optional.ofNullable(headers.get(name)));
        assertThat(addresses.admit(List.of(Endpoint.parse("192.168.1.9:7000")))).hasSize(admitted);
    }
}
