package dev.starling.dht;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where others may send us, and we others. */
final class NetworkAddressesTest {
    @ParameterizedTest
    @CsvSource({
        "/ip4/52.1.2.3/tcp/4001, true, true",
        "/ip4/52.1.2.3/tcp/443, true, true",
        "/dns4/peer.example/tcp/443, true, true",
        "/ip4/52.1.2.3/tcp/22, false, false",
        "/ip4/127.0.0.1/tcp/4001, false, true",
        "/ip4/192.168.1.7/tcp/4001, false, true",
        "/ip4/169.254.169.254/tcp/80, false, true",
        "/ip6/::1/tcp/4001, false, true",
        "/ip6/64:ff9b::7f00:1/tcp/4001, false, true",
        "/ip4/224.0.0.1/tcp/4001, false, false",
        "/ip4/0.0.0.0/tcp/4001, false, false"
    })
    void the_public_network_is_for_public_addresses(String address, boolean open, boolean nearby) {
        assertThat(new AddressPolicy(false).mayBeDialed(Multiaddr.parse(address)))
                .isEqualTo(open);
        assertThat(new AddressPolicy(true).mayBeDialed(Multiaddr.parse(address)))
                .isEqualTo(nearby);
    }

    @ParameterizedTest
    @CsvSource({"52.1.2.3, true, true", "10.0.0.7, true, false", "127.0.0.1, true, false"})
    void a_home_is_one_network_for_all_who_live_there(String ip, boolean open, boolean nearby) {
        assertThat(new AddressPolicy(false).isSubnetLimited(IpAddress.parse(ip)))
                .isEqualTo(open);
        assertThat(new AddressPolicy(true).isSubnetLimited(IpAddress.parse(ip))).isEqualTo(nearby);
    }
}
