package dev.starling.internal.host.flow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ListenIpTest {
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");
    private static final Endpoint LOCAL = new Endpoint(LOOPBACK, 9);
    private static final Endpoint REMOTE = new Endpoint(IpAddress.parse("192.0.2.7"), 9);

    private static ListenIp of(String... addresses) {
        return new ListenIp(
                Stream.of(addresses).map(Multiaddr::parse).toList(),
                (own, to) -> own.isLoopback() == to.ip().isLoopback());
    }

    @Test
    void only_a_single_specific_address_counts() {
        assertThat(of("/ip4/127.0.0.1/tcp/1", "/ip4/127.0.0.1/udp/1/quic-v1").address())
                .contains(LOOPBACK);
        assertThat(of("/ip4/127.0.0.1/tcp/1", "/ip4/0.0.0.0/tcp/2").address()).isEmpty();
        assertThat(of("/ip4/127.0.0.1/tcp/1", "/ip6/::1/tcp/2").address()).isEmpty();
        assertThat(of().address()).isEmpty();
    }

    @Test
    void it_is_used_only_if_it_reaches_all_destinations() {
        ListenIp own = of("/ip4/127.0.0.1/tcp/1");
        assertThat(own.towards(List.of(LOCAL))).contains(LOOPBACK);
        assertThat(own.towards(List.of(LOCAL, REMOTE))).isEmpty();
        assertThat(own.towards(List.of(new Endpoint(IpAddress.parse("::1"), 9))))
                .isEmpty();
        assertThat(own.towards(List.of())).isEmpty();
    }
}
