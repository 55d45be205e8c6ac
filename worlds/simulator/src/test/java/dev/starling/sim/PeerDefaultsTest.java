package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.Peer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerDefaultsTest {
    @ParameterizedTest
    @CsvSource({
        "192.0.2.7:9001, 0.0.0.0",
        "seed.example:9001, 0.0.0.0",
        "/ip4/192.0.2.7/udp/9001, 0.0.0.0",
        "[2001:db8::7]:9001, ::",
        "127.0.0.1:9001, 127.0.0.1",
        "localhost:9001, 127.0.0.1",
        "/ip4/192.0.2.7/tcp/9001, 127.0.0.1"
    })
    void the_socket_for_groups_is_bound_where_it_can_reach_the_bootstrap_peer(String bootstrap, String bound) {
        assertThat(new PeerSettings().bootstrap(bootstrap).listenEndpoint().ip())
                .hasToString(bound);
    }

    @Test
    void a_group_peer_finds_a_seed_whose_name_resolves_only_later() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Peer seed = world.peer(options ->
                    options.srpBootstrapNode(true).listen("0.0.0.0:9001").listen("/ip4/0.0.0.0/tcp/9001"));
            Peer member = world.peer(options -> options.bootstrap("seed.example:9001"));
            world.run(Duration.ofSeconds(20));
            world.dns()
                    .address(
                            "seed.example",
                            seed.addresses().getFirst().endpoint().orElseThrow().ip());

            assertThat(member.awaitSrpLinks(1, Duration.ofMinutes(1))).isTrue();
        }
    }

    @Test
    void a_null_callback_is_refused_when_it_is_registered() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Peer peer = world.peer(options -> {});

            assertThatNullPointerException()
                    .isThrownBy(() -> peer.handle("/echo/1.0.0", null))
                    .withMessage("handler");
            assertThatNullPointerException()
                    .isThrownBy(() -> peer.onConnection(null))
                    .withMessage("listener");
        }
    }

    @Test
    void a_group_socket_on_loopback_with_a_remote_seed_is_reported_as_on_the_real_network() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            String seed = world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001"))
                    .srpEndpoint()
                    .toString();
            assertThat(world.peer(options -> options.bootstrap(seed)).status().counters())
                    .doesNotContainKey("net.warnings");
            assertThat(world.peer(options -> options.listen("127.0.0.1:0").bootstrap(seed))
                            .status()
                            .counters())
                    .containsEntry("net.warnings", 1L);
        }
    }
}
