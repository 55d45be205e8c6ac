package dev.starling.reach;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What a host makes of where others say that it is. */
final class ObservedAddressesTest {
    private static final Multiaddr TCP = Multiaddr.parse("/ip4/198.51.100.7/tcp/4001");
    private static final Multiaddr QUIC = Multiaddr.parse("/ip4/198.51.100.7/udp/4001/quic-v1");
    private static final Multiaddr ELSEWHERE = Multiaddr.parse("/ip4/203.0.113.9/tcp/4001");

    private final ObservedAddresses seen = new ObservedAddresses();

    private void says(int observer, Multiaddr address) {
        seen.record(address, Identity.generate(new Random(observer)).peerId(), IpAddress.ofIpv4(observer << 8));
    }

    @Test
    void one_observer_is_believed_only_while_there_is_no_other() {
        says(1, ELSEWHERE);
        assertThat(seen.confirmed()).containsExactly(ELSEWHERE);
        says(2, TCP);
        says(3, QUIC);
        assertThat(seen.confirmed()).containsExactly(TCP, QUIC);
    }

    @Test
    void an_observer_sees_each_transport_until_the_host_has_moved() {
        says(1, TCP);
        says(1, QUIC);
        assertThat(seen.observedByAtLeast(1)).containsExactly(TCP, QUIC);
        says(1, ELSEWHERE);
        assertThat(seen.observedByAtLeast(1)).containsExactly(ELSEWHERE);
    }

    @Test
    void an_address_with_several_observers_outlasts_many_with_one() {
        says(1, TCP);
        says(2, TCP);
        for (int observer = 3; observer < 40; observer++) {
            says(observer, Multiaddr.parse("/ip4/198.51.100.7/tcp/" + (5000 + observer)));
        }
        assertThat(seen.observedByAtLeast(1)).hasSize(16).contains(TCP);
    }

    @Test
    void a_private_address_wrapped_in_ipv6_is_not_public() {
        assertThat(ObservedAddresses.isPublic(Multiaddr.parse("/ip6/64:ff9b::7f00:1/tcp/4001")))
                .isFalse();
        assertThat(ObservedAddresses.isPublic(Multiaddr.parse("/ip6/2002:a00:1::1/tcp/4001")))
                .isFalse();
        assertThat(ObservedAddresses.isPublic(Multiaddr.parse("/ip6/64:ff9b::c633:6407/tcp/4001")))
                .isTrue();
    }
}
