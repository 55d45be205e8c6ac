package dev.starling.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerException;
import dev.starling.testing.Seeds;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AddressesTest {
    private static final String PEER = "/p2p/12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq";

    @ParameterizedTest
    @CsvSource({
        "192.0.2.7:9001, 192.0.2.7:9001",
        "[2001:db8::7]:9001, [2001:db8::7]:9001",
        "/ip4/192.0.2.7/udp/9001, 192.0.2.7:9001",
        "/ip4/192.0.2.7/udp/9001/, 192.0.2.7:9001",
        "/ip6/2001:db8::7/udp/9001, [2001:db8::7]:9001",
        "/ip4/192.0.2.7/udp/9001" + PEER + ", 192.0.2.7:9001",
        "' 192.0.2.7:9001\u00a0', 192.0.2.7:9001",
        "/IP4/192.0.2.7/UDP/9001, 192.0.2.7:9001",
    })
    void a_udp_address_is_read_in_each_of_its_forms(String text, String endpoint) {
        assertThat(Addresses.parseUdp(text)).isEqualTo(Endpoint.parse(endpoint));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/",
                "192.0.2.7",
                "example.com:9001",
                "/dns4/example.com/udp/9001",
                "/ip4/192.0.2.7",
                "/ip4/192.0.2.7/tcp/9001",
                "/ip4/192.0.2.7/udp/9001/quic-v1",
                "/ip4/192.0.2.7/udp/9001" + PEER + "/p2p-circuit",
                "/ip4/192.0.2.7/udp/90010",
                "/udp/9001/ip4/192.0.2.7",
                PEER,
            })
    void anything_else_is_refused_with_the_address_and_an_example(String text) {
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> Addresses.parseUdp(text))
                .withMessageContaining("\"" + text + "\"")
                .withMessageContaining("/ip4/192.0.2.7/udp/9001")
                .satisfies(e -> assertThat(e.code()).isEqualTo(PeerException.Code.BAD_ADDRESS));
    }

    @ParameterizedTest
    @CsvSource({
        "/ip4/192.0.2.7/tcp/4001, /ip4/192.0.2.7/tcp/4001",
        "'/Ip4/192.0.2.7/Tcp/4001/Ws \n', /ip4/192.0.2.7/tcp/4001/ws",
        "/ip4/192.0.2.7/tcp/4001" + PEER + ", /ip4/192.0.2.7/tcp/4001" + PEER,
        "192.0.2.7:4001, /ip4/192.0.2.7/tcp/4001",
        "[2001:db8::7]:4001, /ip6/2001:db8::7/tcp/4001",
        "node.example:4001, /dns/node.example/tcp/4001",
    })
    void an_address_of_a_byte_stream_is_read_as_it_was_typed_or_copied(String text, String address) {
        assertThat(Addresses.parseLibp2p(text)).isEqualTo(Multiaddr.parse(address));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost", "/ip4/127.0.0.1", "/dns4/example.org"})
    void where_the_port_is_missing_that_is_what_is_said(String text) {
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> Addresses.parseLibp2p(text))
                .withMessageContaining("\"" + text + "\": it has no port; expected e.g. /ip4/192.0.2.7/tcp/4001");
    }

    @Seeds(50)
    void an_endpoint_written_as_a_multiaddr_is_read_back(RandomGenerator random) {
        Endpoint endpoint = new Endpoint(IpAddress.ofIpv4(random.nextInt()), random.nextInt(65536));
        assertThat(Addresses.parseUdp(Multiaddr.of(endpoint, "udp").toString())).isEqualTo(endpoint);
    }

    @ParameterizedTest
    @CsvSource({"4001, it has only a port", ":4001, it has only a port", "1.2.3:4001, not an IP address"})
    void a_refusal_names_the_cause_and_gives_examples_once(String text, String cause) {
        for (Runnable parse : List.<Runnable>of(() -> Addresses.parseUdp(text), () -> Addresses.parseLibp2p(text))) {
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(parse::run)
                    .satisfies(e -> assertThat(e.getMessage()).contains(cause).containsOnlyOnce("expected e.g."));
        }
    }
}
