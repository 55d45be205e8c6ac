package dev.starling.internal.sockets.udp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.IpAddress;
import org.junit.jupiter.api.Test;

/** The default router in the tables that systems print. */
final class DefaultRouteTest {
    private static final String HEAD =
            "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n";

    @Test
    void of_linux_the_one_with_the_lowest_metric() {
        assertThat(DefaultRoute.ofLinux(HEAD
                        + "eth0\t0001A8C0\t00000000\t0001\t0\t0\t100\t00FFFFFF\t0\t0\t0\n"
                        + "wlan0\t00000000\tFE00A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0\n"
                        + "eth0\t00000000\t0101A8C0\t0003\t0\t0\t100\t00000000\t0\t0\t0\n"))
                .contains(IpAddress.parse("192.168.1.1"));
    }

    @Test
    void none_without_a_router_as_over_a_tunnel() {
        assertThat(DefaultRoute.ofLinux(HEAD)).isEmpty();
        assertThat(DefaultRoute.ofLinux(HEAD + "tun0\t00000000\t00000000\t0001\t0\t0\t0\t00000000\t0\t0\t0\n"))
                .isEmpty();
        assertThat(DefaultRoute.ofNetstat("default            link#12            UCSIg             utun3\n"))
                .isEmpty();
        assertThat(DefaultRoute.ofNetstat("")).isEmpty();
    }

    @Test
    void of_macos_and_of_windows() {
        assertThat(DefaultRoute.ofNetstat("""
                        Routing tables

                        Internet:
                        Destination        Gateway            Flags               Netif Expire
                        default            192.168.1.1        UGScg                 en0
                        127                127.0.0.1          UCS                   lo0

                        Internet6:
                        default            fe80::%utun0       UGcIg               utun0
                        """)).contains(IpAddress.parse("192.168.1.1"));
        assertThat(DefaultRoute.ofNetstat("""
                        IPv4 Route Table
                        Network Destination        Netmask          Gateway       Interface  Metric
                                  0.0.0.0          0.0.0.0      192.168.1.1     192.168.1.20     25
                                127.0.0.0        255.0.0.0         On-link         127.0.0.1    331
                        """)).contains(IpAddress.parse("192.168.1.1"));
    }
}
