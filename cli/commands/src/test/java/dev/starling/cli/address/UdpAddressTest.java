package dev.starling.cli.address;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The forms in which a seed's address is accepted. */
final class UdpAddressTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "11.0.0.1:9001",
                "/ip4/11.0.0.1/udp/9001",
                "/ip4/11.0.0.1/tcp/9001",
                "/ip4/11.0.0.1/tcp/9001/p2p/12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq"
            })
    void every_address_that_a_seed_prints_names_it(String text) {
        assertThat(UdpAddress.parseSeed(text).known()).isEqualTo(Endpoint.parse("11.0.0.1:9001"));
    }
}
