package dev.starling.internal.nat.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The peers to which a TURN server relays. */
final class PeerAddressFilterTest {
    @Test
    void a_server_on_a_wildcard_socket_does_not_relay_to_other_addresses_of_its_machine() {
        IpAddress first = IpAddress.parse("11.0.0.7");
        IpAddress second = IpAddress.parse("11.0.0.8");
        PeerAddressFilter peers = new PeerAddressFilter(first, List.of(first, second, IpAddress.LOOPBACK));
        peers.addListenAddress(IpAddress.ANY);
        assertThat(peers.allows(second)).isFalse();
        assertThat(peers.allows(new Endpoint(first, 53))).isFalse();
        assertThat(peers.allows(first)).isTrue();
        assertThat(peers.allows(Endpoint.parse("11.0.0.9:5000"))).isTrue();
    }
}
