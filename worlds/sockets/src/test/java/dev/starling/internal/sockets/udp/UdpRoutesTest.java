package dev.starling.internal.sockets.udp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The source address and the interface of a packet. These tests open no socket. */
final class UdpRoutesTest {
    private static InetAddress ip(String text) {
        return NetUtil.createInetAddressFromIpAddressString(text);
    }

    @Test
    void a_dial_uses_only_a_listen_address_on_the_interface_of_its_route() {
        Map<String, String> devices = Map.of(
                "192.168.1.5",
                "eth0",
                "192.168.1.6",
                "eth0",
                "169.254.7.7",
                "eth0",
                "10.8.0.2",
                "tun0",
                "127.0.0.1",
                "lo");
        SourceRoutes routes = new SourceRoutes(
                to -> Optional.of(ip("192.168.1.5")), own -> Optional.of(devices.get(own.getHostAddress())));
        InetSocketAddress remote = new InetSocketAddress(ip("192.0.2.7"), 4001);
        assertThat(devices.keySet().stream().filter(own -> routes.canReach(ip(own), remote)))
                .containsExactlyInAnyOrder("192.168.1.5", "192.168.1.6");
    }

    @Test
    void a_response_to_a_link_local_address_uses_the_zone_of_its_last_packet() throws UnknownHostException {
        ZonedAddresses addresses = new ZonedAddresses(new EndpointCache());
        for (int zone : new int[] {7, 8}) {
            Endpoint sender = addresses.learn(new InetSocketAddress(
                    Inet6Address.getByAddress(null, ip("fe80::1").getAddress(), zone), 4001));
            assertThat(((Inet6Address) addresses.socketAddress(sender).getAddress()).getScopeId())
                    .isEqualTo(zone);
        }
    }
}
