package dev.starling.internal.host.libp2p;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import org.junit.jupiter.api.Test;

class HandshakeTimeoutsTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void the_limit_grows_for_a_slow_address_and_is_forgotten_later() {
        Multiaddr slow = Multiaddr.parse("/ip4/192.0.2.7/tcp/4001");
        HandshakeTimeouts timeouts = new HandshakeTimeouts();

        timeouts.exceeded(slow, 10 * SECOND);

        assertThat(timeouts.limitNs(slow, 31 * SECOND)).isEqualTo(40 * SECOND);
        assertThat(timeouts.limitNs(Multiaddr.parse("/ip4/192.0.2.8/tcp/4001"), 31 * SECOND))
                .isEqualTo(10 * SECOND);
        assertThat(timeouts.limitNs(slow, 3600 * SECOND)).isEqualTo(10 * SECOND);
    }
}
