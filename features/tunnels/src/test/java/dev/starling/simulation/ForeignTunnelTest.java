package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.net.tunnel.RemoteService;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A tunnel to a peer that, like Kubo, serves a service's protocol without access requests. The client dials it over QUIC. */
class ForeignTunnelTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private boolean acceptsTcp;

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    private RemoteService connectWhileTcpIsRefused() {
        Peer server = world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/4001")
                .listen("/ip4/0.0.0.0/udp/4001/quic-v1")
                .gate((remote, id, direction) -> acceptsTcp || !remote.has(MultiaddrProtocol.TCP)));
        server.handle("/x/web", Stream::read);
        RemoteService service = Tunnels.on(world.peer(options -> options.srp(false)))
                .service(
                        server.addresses().stream()
                                .filter(address -> address.has(MultiaddrProtocol.QUIC_V1))
                                .findFirst()
                                .orElseThrow(),
                        "web");
        assertThat(usesTcp(service)).isFalse();
        return service;
    }

    private static boolean usesTcp(RemoteService service) {
        try (Stream stream = service.open()) {
            return stream.connection().remoteAddress().has(MultiaddrProtocol.TCP);
        }
    }

    @Test
    void the_next_stream_repeats_a_failed_move_to_tcp() {
        RemoteService service = connectWhileTcpIsRefused();
        acceptsTcp = true;
        assertThat(usesTcp(service)).isTrue();
    }

    @Test
    void after_two_failures_the_move_is_repeated_only_every_five_minutes() {
        RemoteService service = connectWhileTcpIsRefused();
        assertThat(usesTcp(service)).isFalse();
        acceptsTcp = true;
        world.run(Duration.ofMinutes(4));
        assertThat(usesTcp(service)).isFalse();
        world.run(Duration.ofMinutes(1));
        assertThat(usesTcp(service)).isTrue();
    }
}
