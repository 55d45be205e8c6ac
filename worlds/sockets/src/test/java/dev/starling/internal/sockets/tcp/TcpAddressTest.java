package dev.starling.internal.sockets.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What of an address TLS and HTTP are told. */
class TcpAddressTest {
    @ParameterizedTest
    @CsvSource({
        "example.org, example.org",
        "example.org., example.org",
        "münchen.example, xn--mnchen-3ya.example",
        "my_host, my_host"
    })
    void a_server_is_named_as_certificates_and_proxies_know_it(String given, String sent) {
        Multiaddr address = Multiaddr.parse("/ip4/127.0.0.1/tcp/443/tls/sni/" + given + "/ws");
        assertThat(TcpAddress.of(address).server()).isEqualTo(sent);
    }
}
