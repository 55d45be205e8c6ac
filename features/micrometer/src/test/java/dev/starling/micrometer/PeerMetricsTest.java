package dev.starling.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.testing.Eventually;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PeerMetricsTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void the_meters_follow_the_peer_until_the_binder_is_closed() {
        try (World world = RealWorld.open()) {
            Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
            Peer client = world.peer(options -> options.srp(false));
            PeerMetrics metrics = new PeerMetrics(server, Tags.of("role", "server"), Duration.ofMillis(10));
            metrics.bindTo(registry);
            assertThat(registry.get("starling.swarm.peers").gauge().value()).isZero();
            assertThat(registry.find("starling.swarm.established").meter()).isNull();

            Connection connection = client.connect(server.addresses(), Duration.ofSeconds(20));
            Eventually.holds(() -> registry.find("starling.swarm.established").meter() != null
                    && registry.find("starling.resources.connections")
                                    .tag("scope", "system")
                                    .meter()
                            != null);
            assertThat(registry.get("starling.swarm.established")
                            .tags("direction", "in", "role", "server")
                            .functionCounter()
                            .count())
                    .isEqualTo(1);
            assertThat(registry.get("starling.links.traffic").meter().getId().getBaseUnit())
                    .isEqualTo("bytes");
            assertThat(registry.find("starling.other").meters()).isEmpty();

            connection.close();
            Eventually.holds(() -> registry.get("starling.resources.connections").gauges().stream()
                    .allMatch(gauge -> gauge.value() == 0));

            metrics.close();
            assertThat(registry.getMeters()).isEmpty();
            assertThatIllegalStateException().isThrownBy(() -> metrics.bindTo(registry));
        }
    }
}
