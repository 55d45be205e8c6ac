package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.sockets.udp.WorldClock;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class RefusedCertificateTest {
    private static final class SlowClock implements WorldClock {
        private final WorldClock real = WorldClock.system();

        @Override
        public long nowNs() {
            return real.nowNs();
        }

        @Override
        public long epochMs() {
            // Starling's own certificates are valid from 1970.
            return -Duration.ofDays(2).toMillis();
        }
    }

    @Test
    void a_dialer_with_a_wrong_clock_learns_why_it_refuses_the_certificate() {
        try (RealWorld world = RealWorld.open();
                QuicPeers slow = new QuicPeers(true, new SlowClock())) {
            Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/udp/0/quic-v1"));
            Peer client = slow.peer();

            assertThatThrownBy(() -> client.connect(server.addresses().getFirst()))
                    .hasMessageContaining("the certificate is valid from")
                    .hasMessageContaining("clock");
        }
    }
}
